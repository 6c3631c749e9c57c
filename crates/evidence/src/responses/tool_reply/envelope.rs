//! Opens the JSON-RPC message and the content blocks of a tool's result.

use super::report_tool_error;
use crate::display::shorten;
use crate::formats::json::{self, Json};
use crate::reading::Reading;
use crate::responses::unexpected::{Api, classify_status};
use serde_json::value::RawValue;

/// Only its name is used: MCP has no usual port.
const API: Api = Api { name: "the MCP server", code: "not_mcp", default_port: 0 };
const URL_HINT: &str =
    "Set `url` to the server's Streamable HTTP endpoint, which often ends with /mcp.";
/// Enough to recognize an error page.
const MAX_EXCERPT_BYTES: usize = 300;
/// Enough for a media type, or to recognize a URI.
const MAX_LABEL_CHARS: usize = 80;

/// What a successful call returned.
#[derive(Default)]
pub(super) struct Content<'a> {
    /// The text blocks and the text of embedded resources, each starting a new line.
    pub text: String,
    /// The JSON of `structuredContent`.
    pub structured: Option<&'a str>,
    /// Describes each block that cannot be shown, such as `image (image/png)`.
    pub omitted: Vec<String>,
    /// The members of the result that the protocol does not define.
    pub others: Vec<(String, Json)>,
}

pub(super) fn open(status: u16, body: &[u8]) -> Result<Content<'_>, Box<Reading>> {
    let result = find_result(status, body)?;
    let members = json::entries(result.get().as_bytes()).map_err(|_| report_invalid(body))?;
    let mut content = Content::default();
    let mut has_blocks = false;
    let mut is_error = false;
    let mut values = 0;
    for (key, raw) in members {
        let mut parse =
            || json::parse_within(raw.get(), &mut values).map_err(|_| report_invalid(body));
        match key.as_ref() {
            _ if raw.get() == "null" => {}
            "content" => {
                let Json::List(blocks) = parse()? else { return Err(report_invalid(body)) };
                blocks.iter().for_each(|block| content.add_block(block));
                has_blocks = true;
            }
            "structuredContent" => content.structured = Some(raw.get()),
            "isError" => is_error = raw.get() != "false",
            "resultType" => check_finished(&parse()?.plain())?,
            "_meta" => {}
            _ => content.others.push((key.to_string(), parse()?)),
        }
    }
    content.text.truncate(content.text.trim_end().len());
    if is_error {
        let structured = content.structured.unwrap_or_default();
        let message = if content.text.is_empty() { structured } else { &content.text };
        return Err(report_tool_error(message).into());
    }
    if !has_blocks && content.structured.is_none() {
        return Err(report_invalid(body));
    }
    Ok(content)
}

/// The `result` of a JSON-RPC response.
pub(super) fn find_result(status: u16, body: &[u8]) -> Result<&RawValue, Box<Reading>> {
    let members = json::entries(body).unwrap_or_default();
    let find = |name: &str| {
        let (_, raw) = members.iter().find(|(key, raw)| key == name && raw.get() != "null")?;
        Some(*raw)
    };
    let error = find("error").map(describe_error);
    if !(200..300).contains(&status) {
        let mut failure = classify_status(&API, status, error.unwrap_or_else(|| quote_start(body)));
        match (status, &mut failure.reason) {
            (401, Some(reason)) => reason.todo.push_str(" OAuth sign-in is not supported."),
            (404 | 405, Some(reason)) => URL_HINT.clone_into(&mut reason.todo),
            _ => {}
        }
        return Err(failure.into());
    }
    if let Some(error) = error {
        let hint = "Check the tool's name and arguments, and the server's logs.";
        let what = "the MCP server reported an error";
        return Err(Reading::failed("source_error", what, error, hint).into());
    }
    find("jsonrpc").and(find("result")).ok_or_else(|| {
        let what = "the response is not from an MCP server";
        Reading::failed(API.code, what, quote_start(body), URL_HINT).into()
    })
}

impl Content<'_> {
    fn add_block(&mut self, block: &Json) {
        let kind = block.get("type").and_then(Json::text).unwrap_or("block");
        let holder = block.get("resource").unwrap_or(block);
        let text = holder.get("text").and_then(Json::text);
        if let ("text" | "resource", Some(text)) = (kind, text) {
            if !self.text.is_empty() && !self.text.ends_with('\n') {
                self.text.push('\n');
            }
            self.text.push_str(text);
            return;
        }
        let kind = shorten(&kind.replace('_', " "), MAX_LABEL_CHARS);
        let label = holder.get("uri").or_else(|| holder.get("mimeType")).and_then(Json::text);
        self.omitted.push(match label {
            Some(label) => format!("{kind} ({})", shorten(label, MAX_LABEL_CHARS)),
            None => kind,
        });
    }
}

/// Any other type of result asks for input, or for another request.
fn check_finished(result_type: &str) -> Result<(), Box<Reading>> {
    if result_type == "complete" {
        return Ok(());
    }
    let hint = "Inquest declines requests for input. Give all values as arguments.";
    let detail = format!("resultType: {result_type}");
    Err(Reading::failed("not_finished", "the tool did not finish the call", detail, hint).into())
}

/// Such as `Unknown tool (code -32602)`.
fn describe_error(raw: &RawValue) -> String {
    let Ok(error) = json::parse(raw.get().as_bytes()) else {
        return quote_start(raw.get().as_bytes());
    };
    let Some(mut text) = error.get("message").map(Json::plain) else { return error.plain() };
    if let Some(code) = error.get("code") {
        text.push_str(&format!(" (code {code})"));
    }
    if let Some(data) = error.get("data").filter(|data| **data != Json::Null) {
        text.push_str(&format!(": {}", data.plain()));
    }
    text
}

fn report_invalid(body: &[u8]) -> Box<Reading> {
    let what = "the reply is not a valid result of a tool";
    Reading::failed("malformed", what, quote_start(body), "Check the raw response.").into()
}

fn quote_start(body: &[u8]) -> String {
    let start = String::from_utf8_lossy(body.get(..MAX_EXCERPT_BYTES).unwrap_or(body));
    let ellipsis = if body.len() > MAX_EXCERPT_BYTES { "…" } else { "" };
    format!("{}{ellipsis}", start.replace(char::is_control, " ").trim())
}
