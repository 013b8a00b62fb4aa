apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: {{.Machine.Address}}
healthzBindAddress: 127.0.0.1
readOnlyPort: 0
tlsCertFile: {{.Layout.PKI .Layout.Kubelet}}.crt
tlsPrivateKeyFile: {{.Layout.PKI .Layout.Kubelet}}.key
authentication:
  anonymous: {enabled: false}
  webhook: {enabled: true}
  x509: {clientCAFile: {{.Layout.PKI "ca.crt"}}}
authorization:
  mode: Webhook
clusterDomain: {{.ClusterDomain}}
clusterDNS: [{{.Plan.DNS}}]
resolvConf: {{.Layout.Config "resolv.conf"}}
containerRuntimeEndpoint: unix://{{.Layout.Containerd}}
volumePluginDir: /var/lib/kubelet/volume-plugins
cgroupDriver: cgroupfs
cgroupRoot: /{{.Layout.Cgroup}}
failCgroupV1: false
failSwapOn: false
enforceNodeAllocatable: []
oomScoreAdj: 0
# Nothing here can be pulled again, and a full disk is the machine owner's business: no image and no pod is thrown out for it.
evictionHard: {}
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
rotateCertificates: false
nodeStatusReportFrequency: 5m
nodeLeaseDurationSeconds: {{if .Plan.Workers}}40{{else}}120{{end}}
{{- if and .Plan.Workers (not .Layout.Worker)}}
registerWithTaints: [{key: {{.ControlPlane}}, effect: NoSchedule}]
{{- end}}
