//go:build !race || full

package fakecluster

const onlyConcurrent = false
