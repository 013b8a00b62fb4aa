// Package withnode has the tests and the examples of package client, which run against a node.
//
// 'go mod tidy' in an importer's module also loads the tests of the packages that it imports. Here they do not make it
// download the node's dependencies.
package withnode
