/**
 * Formats an alert for each known chat service. Members choose some of the names in an alert, so the text must not be
 * able to produce mentions, formatting or links. Self-hosted chats (Mattermost, Rocket.Chat) and other programs get a
 * generic JSON message.
 */
import type { AlertView } from "../schemas/api-types.js";

interface Chat {
  readonly hosts: RegExp;
  readonly path?: RegExp;
  readonly message: (text: string) => object;
}

/** The maximum length of a message. This is Discord's limit, and the other services allow more. */
const MAX_TEXT_CHARS = 2_000;
/** A zero-width space, which is inserted to break up mentions and links. */
const GAP = "\u200b";
/** Discord's flag that turns off link previews. */
const SUPPRESS_EMBEDS = 4;

const CHATS: readonly Chat[] = [
  {
    // Slack (https://api.slack.com/reference/surfaces/formatting) interprets no mentions, links or formatting in a
    // `plain_text` block. It uses the field `text` for notifications.
    hosts: /^hooks\.slack(-gov)?\.com$/,
    message: (text) => ({
      text: text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;"),
      blocks: [{ type: "section", text: { type: "plain_text", text, emoji: false } }],
    }),
  },
  {
    // Discord (https://discord.com/developers/docs/resources/webhook). `path` excludes URLs that end in /slack, because
    // they expect Slack's format.
    hosts: /^((ptb|canary)\.)?discord(app)?\.com$/,
    path: /\/\d+\/[^/]+\/?$/,
    message: (text) => ({
      content: text.replace(/[\\*_~`|<>[\]]/g, "\\$&").slice(0, MAX_TEXT_CHARS),
      allowed_mentions: { parse: [] },
      flags: SUPPRESS_EMBEDS,
    }),
  },
  {
    // Google Chat (https://developers.google.com/workspace/chat/create-messages) refuses unknown fields. Its mentions
    // and links begin with `<`.
    hosts: /^chat\.googleapis\.com$/,
    message: (text) => ({ text: unlinked(text) }),
  },
  {
    // Teams (https://learn.microsoft.com/microsoftteams/platform/webhooks-and-connectors) shows only cards. A
    // RichTextBlock does not interpret Markdown.
    hosts: /\.(logic\.azure\.com|api\.powerplatform\.com|webhook\.office\.com)$/,
    message: (text) => ({
      type: "message",
      attachments: [
        {
          contentType: "application/vnd.microsoft.card.adaptive",
          contentUrl: null,
          content: {
            $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
            type: "AdaptiveCard",
            version: "1.2",
            body: [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text }] }],
          },
        },
      ],
    }),
  },
];

function chatAt(url: string): Chat | undefined {
  const { hostname, pathname } = new URL(url);
  return CHATS.find(({ hosts, path }) => hosts.test(hostname) && (path === undefined || path.test(pathname)));
}

/** Whether the URL belongs to a known chat service. */
export const isChat = (url: string): boolean => chatAt(url) !== undefined;

const WINDOW_MS = 600_000;
const MESSAGES = 20;

/**
 * Limits a chat to twenty messages in ten minutes, because a broken or hostile member can raise alerts all the time.
 * The twentieth message says that further alerts are on the console's page.
 */
export class ChatLimit {
  #sinceMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** Returns the text to send, or undefined if the chat's rate limit is exceeded. */
  pass(text: string, nowMs: number): string | undefined {
    if (nowMs - this.#sinceMs >= WINDOW_MS) [this.#sinceMs, this.#count] = [nowMs, 0];
    this.#count += 1;
    if (this.#count > MESSAGES) return undefined;
    if (this.#count < MESSAGES) return text;
    const minutes = Math.max(1, Math.ceil((WINDOW_MS - (nowMs - this.#sinceMs)) / 60_000));
    return `Many alerts: for ${minutes} min, further ones are only on the console's page. ${text}`;
  }
}

/** Builds the message in the format that the service at `url` expects. */
export function chatMessage(url: string, fullText: string, alert: AlertView): object {
  const text = fullText.slice(0, MAX_TEXT_CHARS);
  const chat = chatAt(url);
  if (chat !== undefined) return chat.message(text);
  const shown = unlinked(text).replaceAll("@", `@${GAP}`).slice(0, MAX_TEXT_CHARS);
  return { text: shown, content: shown, alert };
}

const unlinked = (text: string) => text.replaceAll("<", `<${GAP}`).replaceAll("://", `:${GAP}//`);
