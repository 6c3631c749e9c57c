//! The form that calls a tool of an MCP source. The server derives it from the tool's schema.

use ledger::model::refusal::{Refusal, RefusalKind};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolForm {
    /// The tools that the configuration allows.
    pub tools: Vec<String>,
    pub chosen: String,
    /// Plain text from the tool's server.
    pub description: String,
    /// Required arguments come first.
    pub fields: Vec<ToolField>,
    /// Why there are no fields, so that the call has to be written as text.
    pub obstacle: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ToolField {
    /// The argument's name.
    pub name: String,
    pub control: Control,
    /// What to enter, such as `whole number, optional`. May be empty.
    pub note: String,
    /// Plain text from the tool's server.
    pub description: String,
    pub placeholder: String,
    pub value: String,
    /// The options of a [`Control::Choice`].
    pub choices: Vec<String>,
    pub is_required: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Control {
    #[default]
    Line,
    /// Long text or JSON.
    Lines,
    Choice,
}

/// A field as it was submitted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TypedArgument {
    pub name: String,
    #[serde(default)]
    pub value: String,
}

impl ToolField {
    /// Whether `refusal` is about this field.
    pub fn is_subject_of(&self, refusal: &Refusal) -> bool {
        refusal.what == describe_reading(&self.name)
    }
}

/// The refusal of what was typed for the argument `name`.
pub fn refuse_argument(name: &str, why: &str) -> Refusal {
    let hint = "Correct it and run again; nothing was sent.";
    Refusal::new(RefusalKind::Invalid, describe_reading(name), why, hint)
}

fn describe_reading(name: &str) -> String {
    format!("could not read the argument {name}")
}
