// Package saved keeps what a network on Kubernetes needs outside its cluster in one encrypted file, and puts it back.
//
// [Cluster.Collect] reads the objects, and [File.Write] stores them. [Cluster.Restore] puts them back, has the operator
// fill new volumes from the continuous backup, and keeps the API's token aside. After the recovery, [Cluster.Open] lets
// clients in. [Cluster.RestoreVolumes] and [Cluster.RestoreSingle] are for a lost namespace and for a lost object.
// [Cluster.ReserveVolumes] needs no file. Package retained chooses the volumes.
//
// Each of them reads all that it needs and refuses before its first change, and can be repeated after an interruption.
// The only state is in the cluster: the Secret NAME-restore exists from a restore until the network is opened.
//
// [Cluster.RecordSave] leaves digests on the PoSNetwork, with which [Cluster.CheckLastSave] notices an outdated file.
// Package restorerules says what happens to each field of the spec.
//
// The cluster is reached through kubectl, because the program that runs validators must not link a Kubernetes client.
// Secrets travel on its standard input. They are created or replaced, and never applied, which would copy them into an
// annotation.
package saved
