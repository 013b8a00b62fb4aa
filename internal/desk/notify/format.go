package notify

import (
	"errors"
	"strings"
)

// Format is the form of the messages that a receiver takes.
type Format string

const (
	// Slack is a message with blocks, for an incoming webhook.
	Slack Format = "slack"
	// Teams is a message with an Adaptive Card, for a workflow that a webhook request starts. That takes no bare text.
	Teams Format = "teams"
)

// ParseFormat checks the name of a format.
func ParseFormat(name string) (Format, error) {
	if format := Format(name); format == Slack || format == Teams {
		return format, nil
	}
	return "", errors.New("write slack or teams")
}

const linkTitle = "Open the request"

// object is one of JSON.
type object = map[string]any

// body returns a message. link may be empty.
func (f Format) body(text, link string) object {
	if f == Teams {
		return teamsBody(text, link)
	}
	return slackBody(text, link)
}

// slackEscapes are those that Slack decodes in every text.
var slackEscapes = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// slackBody has the text twice: the channel shows the blocks, and a notification the field text.
func slackBody(text, link string) object {
	text = slackEscapes.Replace(text)
	blocks := []object{{"type": "section", "text": object{"type": "plain_text", "text": text, "emoji": false}}}
	if link != "" {
		markup := "<" + slackEscapes.Replace(link) + "|" + linkTitle + ">"
		blocks = append(blocks, object{"type": "section", "text": object{"type": "mrkdwn", "text": markup}})
	}
	return object{"text": text, "blocks": blocks, "mrkdwn": false, "unfurl_links": false}
}

// teamsBody uses a TextRun, because a TextBlock is Markdown.
func teamsBody(text, link string) object {
	card := object{
		"type": "AdaptiveCard", "version": "1.2", "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
		"body": []object{{"type": "RichTextBlock", "inlines": []object{{"type": "TextRun", "text": text}}}},
	}
	if link != "" {
		card["actions"] = []object{{"type": "Action.OpenUrl", "title": linkTitle, "url": link}}
	}
	return object{
		"type":        "message",
		"attachments": []object{{"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": nil, "content": card}},
	}
}
