// Package metrics declares the Prometheus metrics of a node. Package measure and the node's parts set their values.
//
// Names start with posnet_, and units are base units (seconds, bytes). No label carries a value that a peer or a client could
// choose: they must not be able to fill the memory of a Prometheus. The exception is the owner that a validator claims, of which the
// set bounds the number.
//
// Packages that may not import this one (everything pure or durable) take a func, which the node connects to a metric.
package metrics
