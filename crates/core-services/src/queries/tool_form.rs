//! Builds the form of an MCP source's tool, and turns the submitted form into a call.
//!
//! The form shows a call only if submitting it unchanged repeats that call. For example, it cannot
//! show `search {"index":""}`, because an empty field is omitted. Such a call is edited as text.

pub(crate) mod arguments;
pub(crate) mod schema;

use super::Queries;
use arguments::{describe_field, parse_arguments, write_value};
use evidence::query::mcp::{ToolCall, ToolDescription};
use schema::{Parameter, fits_form, list_parameters};
use serde_json::{Map, Value};
use service_types::tools::ToolForm;

/// About four lines of the form.
pub(crate) const MAX_DESCRIPTION_CHARS: usize = 500;

impl Queries {
    /// The error is the cause, for people to read.
    pub(crate) async fn find_tool(
        &self,
        source: &str,
        name: &str,
    ) -> Result<ToolDescription, String> {
        let allowed = self.sources.find(source).map(sources::Source::allowed_tools);
        if !allowed.unwrap_or_default().iter().any(|allowed| allowed == name) {
            return Err(format!("{name} is not one of this source's allowed tools"));
        }
        let tools = self.sources.describe_tools(source).await.map_err(|reason| {
            format!("the source's tools could not be listed: {}", reason.what.trim_end_matches('.'))
        })?;
        let tool = tools.into_iter().find(|tool| tool.name == name);
        let tool = tool.ok_or_else(|| format!("the source's server has no tool {name}"))?;
        if !fits_form(&tool.input_schema) {
            return Err(format!("{name} has too many arguments or options for a form"));
        }
        Ok(tool)
    }
}

/// Puts a server's text on one line, without the characters that could hide or reorder it.
pub(crate) fn to_plain_text(text: &str, max_chars: usize) -> String {
    let is_invisible = |letter: char| {
        letter.is_control() || matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let words = text.split(|letter: char| letter.is_whitespace() || is_invisible(letter));
    let mut line = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
    if let Some((end, _)) = line.char_indices().nth(max_chars) {
        line.replace_range(end.., "…");
    }
    line
}

pub(crate) fn fill_form(
    form: &mut ToolForm,
    tool: &ToolDescription,
    text: &str,
) -> Result<(), String> {
    let parameters = list_parameters(&tool.input_schema);
    form.description = to_plain_text(&tool.description, MAX_DESCRIPTION_CHARS);
    let given =
        if text.trim().is_empty() { Map::new() } else { text.parse::<ToolCall>()?.arguments };
    if !given.is_empty() && !is_repeatable(&parameters, &given) {
        return Err("this call has arguments that the form cannot show".to_owned());
    }
    let describe = |parameter: &Parameter| describe_field(parameter, given.get(&parameter.name));
    form.fields = parameters.iter().map(describe).collect();
    Ok(())
}

fn is_repeatable(parameters: &[Parameter], given: &Map<String, Value>) -> bool {
    let written: Vec<_> = (parameters.iter())
        .filter_map(|parameter| Some((parameter, given.get(&parameter.name)?)))
        .map(|(parameter, value)| (parameter.name.as_str(), write_value(parameter, value)))
        .collect();
    let typed = written.iter().map(|(name, text)| (*name, text.as_str()));
    parse_arguments(parameters, typed).is_ok_and(|parsed| parsed == *given)
}
