// Package withnode has those tests of package client that need a node. One of them runs its examples.
//
// 'go mod tidy' in an importer's module also loads the tests of the packages that it imports. Here they do not make it
// download the node's dependencies.
package withnode
