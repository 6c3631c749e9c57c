//! Reads the sections of the post-mortem, and suggests changes that a person can accept.

use super::numbers::{Measurement, check_text, list_warnings};
use crate::context::{Context, non_empty};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use ledger::model::authoring::{SectionKey, SuggestedChange};
use ledger::model::event::Profile;
use report::draft::{DraftSection, DraftSuggestion, SectionKind, outline_draft};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// It comes with the outline, because every agent pays for the length of a tool's description.
const WRITING_GUIDE: &str = include_str!("report/guide.md");

pub(super) fn operations() -> Vec<Operation> {
    let outline = Route::Get("/post-mortem/outline");
    let suggestions = Route::Post("/post-mortem/suggestions");
    vec![
        Operation::new("get_outline", outline, Access::Read, get_outline)
            .describe("The post-mortem's sections and writing guide.")
            .with_page_fields(&["cursor", "max_bytes"]),
        Operation::new("suggest_section", suggestions, Access::Contribute, suggest_section)
            .describe("Suggest post-mortem text or a remark to a person. Read get_outline first."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct GetOutline {
    /// Only this `key`.
    section: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct OutlinePage {
    /// How to write a section. Only the first page of the whole outline has it.
    guide: Option<&'static str>,
    /// In the order of the internal report, without its appendices.
    sections: Vec<OutlineSection>,
    next_cursor: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct OutlineSection {
    key: String,
    heading: String,
    status: SectionStatus,
    /// Whether the report for management has it too.
    for_management: bool,
    /// Markdown, without the table of the timeline or the follow-ups.
    text: Option<String>,
    /// What an empty section should answer.
    question: Option<String>,
    /// The sentences that rest on a retracted claim.
    flagged: Option<Vec<String>>,
    /// Those that nobody has accepted or dismissed yet.
    suggestions: Option<Vec<OpenSuggestion>>,
}

/// Only `generated` and `written` sections are printed. A generated one follows the record.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum SectionStatus {
    Generated,
    Written,
    Empty,
    Removed,
    Suggested,
}

#[derive(Serialize, ToSchema)]
struct OpenSuggestion {
    id: String,
    author: String,
    heading: Option<String>,
    text: Option<String>,
    remark: Option<String>,
}

async fn get_outline(context: Context, input: GetOutline) -> Result<OutlinePage, Problem> {
    let viewer = &context.actor()?.id;
    let mut sections = outline_draft(&context.state, &context.names, viewer, Profile::Internal);
    sections.retain(|section| section.kind != SectionKind::Appendix);
    if let Some(key) = &input.section {
        sections.retain(|section| section.key.as_str() == key);
        if sections.is_empty() {
            let detail = format!("the post-mortem has no section \"{key}\"");
            let hint = "Leave out `section` to list the keys.";
            return Err(Problem::new(ProblemCode::NotFound, detail, hint));
        }
    }
    let is_start = input.section.is_none() && context.pager.cursor.is_none();
    let guide = is_start.then_some(WRITING_GUIDE);
    let rows = sections.into_iter().map(|section| describe_section(&context, section));
    let (sections, next_cursor) = context.pager.reserve(&guide).page(rows);
    Ok(OutlinePage { guide, sections, next_cursor })
}

fn describe_section(context: &Context, section: DraftSection) -> OutlineSection {
    let status = match section {
        DraftSection { kind: SectionKind::Suggested, .. } => SectionStatus::Suggested,
        DraftSection { is_removed: true, .. } => SectionStatus::Removed,
        DraftSection { has_content: false, .. } => SectionStatus::Empty,
        DraftSection { is_written: true, .. } => SectionStatus::Written,
        _ => SectionStatus::Generated,
    };
    let flagged: Vec<_> = section.flags.into_iter().map(|flag| flag.belief.sentence).collect();
    let suggestions: Vec<_> =
        section.suggestions.iter().map(|open| describe_suggestion(context, open)).collect();
    OutlineSection {
        key: section.key.to_string(),
        heading: section.name,
        status,
        for_management: section.is_for_management,
        text: non_empty(&section.source),
        question: section.question.filter(|_| !section.has_content),
        flagged: (!flagged.is_empty()).then_some(flagged),
        suggestions: (!suggestions.is_empty()).then_some(suggestions),
    }
}

fn describe_suggestion(context: &Context, open: &DraftSuggestion) -> OpenSuggestion {
    let DraftSuggestion { suggestion, suggested, .. } = open;
    OpenSuggestion {
        id: suggestion.key.clone(),
        author: context.display_name(&suggested.by.id),
        heading: non_empty(&suggestion.heading),
        text: non_empty(&suggestion.text),
        remark: non_empty(&suggestion.remark),
    }
}

#[derive(Deserialize, ToSchema)]
struct SuggestSection {
    /// Its `key`. Omit to add one.
    section: Option<String>,
    /// Markdown.
    text: Option<String>,
    remark: Option<String>,
    heading: Option<String>,
    before: Option<String>,
}

/// Confirms that a suggestion is on disk.
#[derive(Serialize, ToSchema)]
struct SuggestionReceipt {
    /// Absent if the suggestion has already been settled or replaced.
    id: Option<String>,
    /// The key of its section. Suggest another text for that key to replace this one.
    section: Option<String>,
    /// Advice that did not block the write.
    warnings: Vec<String>,
    numbers: Option<Vec<Measurement>>,
}

async fn suggest_section(
    mut context: Context,
    input: SuggestSection,
) -> Result<SuggestionReceipt, Problem> {
    let change = SuggestedChange {
        section: input.section.as_deref().map(SectionKey::from),
        before: input.before.as_deref().map(SectionKey::from),
        heading: input.heading.unwrap_or_default(),
        text: input.text.unwrap_or_default(),
        remark: input.remark.unwrap_or_default(),
    };
    let result = context.execute(change.to_command()).await?;

    context.refresh().await?;
    let open = context.state.list_suggestions();
    let saved =
        open.into_iter().find(|open| open.stamp.seq == result.seq).map(|open| open.value.clone());
    let numbers = check_text(&context, change.text, &[]).await;
    Ok(SuggestionReceipt {
        section: saved.as_ref().map(|suggestion| suggestion.section.to_string()),
        id: saved.map(|suggestion| suggestion.key),
        warnings: result.hint.into_iter().chain(list_warnings(numbers.as_deref())).collect(),
        numbers,
    })
}
