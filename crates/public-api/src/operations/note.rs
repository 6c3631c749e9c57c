//! The running note and its passes.

use super::numbers::{CheckedReceipt, check_text};
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::ParagraphId;
use ledger::model::command::{Command, IncidentCommand, NoteCommand, PassEnd};
use serde::Deserialize;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("write_note", Route::Post("/note"), Access::Coordinate, write_note)
            .destructive()
            .describe(
                "Add or revise a paragraph of the running note, or replace the summary, impact \
                 or next step that the war room sees first.",
            ),
        Operation::new("start_pass", Route::Post("/passes"), Access::Coordinate, start_pass)
            .describe(
                "Start the next round of questions. New questions, findings and paragraphs \
                 belong to it.",
            ),
        Operation::new("end_pass", Route::Post("/passes/end"), Access::Coordinate, end_pass)
            .describe("End the current pass with its conclusion."),
    ]
}

#[derive(Deserialize, ToSchema)]
struct WriteNote {
    /// Markdown. IDs such as F-2 become citations.
    text: String,
    #[serde(default)]
    section: Section,
    revises: Option<ParagraphVersion>,
}

/// Default: `paragraph`.
#[derive(Default, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Section {
    #[default]
    Paragraph,
    Summary,
    Impact,
    NextStep,
}

/// The paragraph to replace. If someone has edited it since, both texts are kept.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ParagraphVersion {
    /// Such as N-1.
    #[schema(value_type = String)]
    id: ParagraphId,
    /// As returned by get_item.
    version: u64,
}

async fn write_note(
    context: Context,
    WriteNote { text, section, revises }: WriteNote,
) -> Result<CheckedReceipt, Problem> {
    // A next step states plans, not measurements.
    let claim = (!matches!(section, Section::NextStep)).then(|| text.clone());
    let command = match (section, revises) {
        (Section::Paragraph, None) => Command::Note(NoteCommand::WriteParagraph { text }),
        (Section::Paragraph, Some(base)) => Command::Note(NoteCommand::ReviseParagraph {
            paragraph: base.id,
            bases: vec![base.version],
            text,
        }),
        (_, Some(_)) => return Err(Problem::invalid("`revises` applies only to paragraphs")),
        (Section::Summary, None) => Command::Note(NoteCommand::WriteStatus { text }),
        (Section::Impact, None) => Command::Note(NoteCommand::WriteImpact { text }),
        (Section::NextStep, None) => Command::Incident(IncidentCommand::SetNextStep { text }),
    };
    let receipt = context.execute(command).await?.into();
    Ok(CheckedReceipt::new(receipt, check_text(&context, claim.unwrap_or_default(), &[]).await))
}

#[derive(Deserialize, ToSchema)]
struct StartPass {
    /// The question that this pass should settle.
    title: String,
}

async fn start_pass(context: Context, StartPass { title }: StartPass) -> Result<Receipt, Problem> {
    Ok(context.execute(Command::Note(NoteCommand::StartPass { title })).await?.into())
}

#[derive(Deserialize, ToSchema)]
struct EndPass {
    /// What you now believe, citing findings by ID.
    conclusion: String,
    /// What was refuted or retracted.
    #[serde(default)]
    ruled_out: String,
    #[serde(default)]
    next_steps: String,
}

async fn end_pass(context: Context, input: EndPass) -> Result<CheckedReceipt, Problem> {
    let summary =
        [&input.conclusion, &input.ruled_out, &input.next_steps].map(String::as_str).join("\n");
    let end = PassEnd { believed: input.conclusion, fell: input.ruled_out, next: input.next_steps };
    let receipt = context.execute(Command::Note(NoteCommand::EndPass(end))).await?.into();
    Ok(CheckedReceipt::new(receipt, check_text(&context, summary, &[]).await))
}
