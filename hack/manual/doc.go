// Package manual checks the Markdown pages of the repository: their links, the links to them in alerts and messages,
// the list of packages, the form of the changelog, the chart's version, and that the reference of the metrics is up to
// date. It has only tests. A page's scripts are tested by the package that they use.
package manual
