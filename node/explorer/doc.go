// Package explorer has the web pages of a chain: its blocks, the lottery of each, whether chance explains the winners, transactions,
// and the statements of accounts. Statements, searches and the latest payments all read the chain's entries.
//
// The pages are rendered here and complete without a script. A script, assets/live.js, loads a page again when a block becomes final, and
// changes what differs. assets/notices.js keeps the notices at the top of every page true. Nothing is loaded from other hosts,
// which the content policy of every answer enforces; input of users is text and never markup.
//
// A request reads a limited number of blocks and entries. A page that is incomplete for that reason says so.
//
// One colour has one meaning on every page: the winner of the draw.
package explorer
