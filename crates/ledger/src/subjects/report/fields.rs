//! The texts of the post-mortem that are not among its sections.

use super::ReportEvent;
use super::commands::ReportCommand;
use crate::decide::check::{
    MAX_PARAGRAPH_CHARS, MAX_SENTENCE_CHARS, MAX_TITLE_CHARS, is_unchanged, list_cites,
};
use crate::decide::{Context, Decision};
use crate::model::command::Command;
use crate::model::event::{Part, Profile};
use crate::model::refusal::Refusal;
use crate::model::state::{AuthoredText, State};
use crate::model::synopsis::Synopsis;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const MAX_KEY_FIGURES: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReportField {
    /// All its root causes share this title.
    Title,
    Owner,
    /// The headline numbers, one `value | label` per line.
    KeyFigures,
    RootCause,
    Resolution,
    CustomerTitle,
    /// Markdown, in which each second-level heading starts a section.
    CustomerText,
}

impl ReportField {
    /// The field that is printed in the place of a part's own text.
    pub fn of_part(part: Part) -> Option<Self> {
        match part {
            Part::Hypotheses => Some(Self::RootCause),
            Part::Actions => Some(Self::Resolution),
            _ => None,
        }
    }

    pub fn to_command(self, text: impl Into<String>) -> Command {
        Command::Report(ReportCommand::SetField { field: self, text: text.into() })
    }

    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Title => "title of the report",
            Self::Owner => "post-mortem owner",
            Self::KeyFigures => "list of key figures",
            Self::RootCause => "root cause",
            Self::Resolution => "resolution",
            Self::CustomerTitle => "title for customers",
            Self::CustomerText => "text for customers",
        }
    }

    /// The synopsis of an event that writes `text` into this field.
    pub(super) fn summarize(self, text: &str) -> Synopsis<'_> {
        let synopsis = Synopsis::default().editing(self.label(), text);
        match self {
            Self::Title | Self::KeyFigures | Self::RootCause | Self::Resolution => {
                synopsis.searching(text)
            }
            Self::CustomerTitle | Self::CustomerText => synopsis.printed_in(&[Profile::Customer]),
            Self::Owner => synopsis,
        }
    }

    fn max_chars(self) -> usize {
        match self {
            Self::Title | Self::Owner | Self::CustomerTitle => MAX_TITLE_CHARS,
            Self::KeyFigures => MAX_SENTENCE_CHARS,
            Self::RootCause | Self::Resolution | Self::CustomerText => MAX_PARAGRAPH_CHARS,
        }
    }
}

impl State {
    /// The text of a field, with its author and citations.
    pub fn report_field(&self, field: ReportField) -> Option<&AuthoredText> {
        let report = &self.report;
        let written = match field {
            ReportField::Title => &report.title,
            ReportField::Owner => &report.owner,
            ReportField::KeyFigures => &report.key_figures,
            ReportField::RootCause => &report.root_cause,
            ReportField::Resolution => &report.resolution,
            ReportField::CustomerTitle => &report.customer_title,
            ReportField::CustomerText => &report.customer_text,
        };
        written.as_deref()
    }

    pub fn report_text(&self, field: ReportField) -> Option<&str> {
        self.report_field(field).map(|written| written.text.as_str())
    }

    pub fn report_field_mut(&mut self, field: ReportField) -> &mut Option<Arc<AuthoredText>> {
        let report = Arc::make_mut(&mut self.report);
        match field {
            ReportField::Title => &mut report.title,
            ReportField::Owner => &mut report.owner,
            ReportField::KeyFigures => &mut report.key_figures,
            ReportField::RootCause => &mut report.root_cause,
            ReportField::Resolution => &mut report.resolution,
            ReportField::CustomerTitle => &mut report.customer_title,
            ReportField::CustomerText => &mut report.customer_text,
        }
    }

    /// Returns each figure's value and label.
    pub fn key_figures(&self) -> Vec<(&str, &str)> {
        let text = self.report_text(ReportField::KeyFigures).unwrap_or_default();
        text.lines().filter_map(parse_key_figure).collect()
    }
}

pub(super) fn write(
    context: &Context<'_>,
    field: ReportField,
    text: &str,
) -> Result<Decision, Refusal> {
    let text = context.field_text(field.label(), text, field.max_chars())?;
    if field == ReportField::KeyFigures && !are_key_figures(&text) {
        let hint =
            format!("Enter up to {MAX_KEY_FIGURES} lines such as \"12% | Failed requests\".");
        return Err(context.invalid_field(field.label(), &text, hint));
    }
    let can_cite = matches!(field, ReportField::RootCause | ReportField::Resolution);
    let current = context.state.report_field(field);
    let cites =
        if can_cite { context.resolve_edit(list_cites(current), &text)? } else { Vec::new() };
    if is_unchanged(current, &text, &cites) {
        return Ok(Decision::default());
    }
    Ok(ReportEvent::FieldWritten { field, text, cites }.into())
}

fn are_key_figures(text: &str) -> bool {
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    let figures: Option<Vec<_>> = lines.map(parse_key_figure).collect();
    figures.is_some_and(|figures| figures.len() <= MAX_KEY_FIGURES)
}

pub fn parse_key_figure(line: &str) -> Option<(&str, &str)> {
    let (value, label) = line.split_once('|')?;
    Some((value.trim(), label.trim()))
        .filter(|(value, label)| !value.is_empty() && !label.is_empty())
}
