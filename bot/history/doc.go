// Package history tells of incidents afterwards: in one line ([Summary]), as a timeline, and
// with what they cost. It reads what the bot has stored and changes nothing.
package history
