//! The form in which a person checks and corrects the rows of a paste.

use crate::markup::fragments::PasteRow;
use crate::markup::html::{Html, html};
use evidence::display::{capitalize, format_count};
use evidence::time::{Window, Zone};
use ledger::id::CommandId;
use ledger::model::event::TimelineEntryKind;
use service_types::error::ApiError;
use service_types::records::Frame;

/// Sets the height of a text in a browser that cannot fit a field to its content.
const CHARS_PER_LINE: usize = 40;

/// What applies to all rows.
pub(crate) struct PasteSettings {
    pub zone: Zone,
    pub stream: String,
    pub evidence: String,
    pub kind: TimelineEntryKind,
}

pub(crate) struct PasteReview<'a> {
    pub rows: &'a [PasteRow],
    pub settings: &'a PasteSettings,
    /// A refusal that concerns no single row.
    pub error: Option<ApiError>,
}

impl PasteReview<'_> {
    /// The buttons precede the rows, so that the keyboard reaches them without passing hundreds of
    /// fields.
    pub(crate) fn draw(&self) -> Html {
        let PasteSettings { zone, stream, evidence, kind } = self.settings;
        let first_held = self.rows.iter().position(PasteRow::needs_attention);
        let noted = self.rows.iter().filter(|row| !row.note.is_empty()).count();
        html! {
            input type="hidden" name="zone" value=(zone.name);
            input type="hidden" name="stream" value=(stream);
            input type="hidden" name="evidence" value=(evidence);
            input type="hidden" name="kind" value=(kind.as_str());
            div class="card-body stack tight" {
                p id="paste-summary" tabindex="-1" autofocus[first_held.is_none()] { (self.summarize()) }
                @if let Some(error) = &self.error {
                    p class="form-error" role="alert" {
                        b { (capitalize(&format!("{error}."))) } " " (error.hint())
                    }
                }
                @if 0 < noted && noted < self.rows.len() {
                    label class="choice" {
                        input type="checkbox" class="paste-filter";
                        "Show only marked lines (" (noted) ")"
                    }
                }
            }
            div class="card-footer" {
                button type="button" class="button needs-script" data-back { "Back" }
                span class="grow" {}
                button type="submit" class="button primary" { "Add entries" }
            }
            div class="paste-rows" {
                div class="paste-row meta" aria-hidden="true" {
                    span class="paste-line" { "Add" }
                    span class="paste-time" { "Time (" (zone.name) ")" }
                    span class="paste-author" { "Author" }
                    span class="paste-text" { "Text" }
                }
                @for (index, row) in self.rows.iter().enumerate() {
                    (draw_row(index, row, zone, first_held == Some(index)))
                }
            }
        }
    }

    /// The form on a page of its own, for a browser without JavaScript.
    pub(crate) fn draw_page(&self, frame: &Frame, command_id: &CommandId) -> Html {
        let page = html! {
            html lang="en" {
                head {
                    meta charset="utf-8";
                    meta name="viewport" content="width=device-width, initial-scale=1";
                    title { "Paste entries · Inquest" }
                    link rel="stylesheet" href={ "/pkg/" (frame.build) "/inquest.css" };
                    link rel="icon" href="data:,";
                }
                body {
                    main class="card dialog-form paste-page" {
                        div class="card-header" {
                            h1 class="grow" { "Paste entries" }
                            a href={ "/i/" (frame.slug.0) "/timeline" } { "Cancel" }
                        }
                        form class="paste-review" method="post" action="/rpc/paste-entries" {
                            input type="hidden" name="slug" value=(frame.slug.0);
                            input type="hidden" name="command_id" value=(command_id.0);
                            input type="hidden" name="redactions" value=(frame.header.redactions.len());
                            (self.draw())
                        }
                    }
                }
            }
        };
        safe_html::format_html!("<!DOCTYPE html>{page}")
    }

    fn summarize(&self) -> String {
        let held = self.rows.iter().filter(|row| row.needs_attention()).count();
        if held > 0 {
            return format!(
                "Nothing was added yet. Check or untick {}.",
                format_count(held, "line")
            );
        }
        let ticked = || self.rows.iter().filter(|row| row.add);
        let times = || ticked().filter_map(|row| row.near);
        let window = times().min().zip(times().max()).map(|(start, end)| Window { start, end });
        let span = window.map(|window| format!(", {}", window.text())).unwrap_or_default();
        let found = format!("Found {}{span}.", format_count(ticked().count(), "entry"));
        match self.rows.len() - ticked().count() {
            0 => found,
            skipped => format!("{found} {} will be skipped.", format_count(skipped, "line")),
        }
    }
}

fn draw_row(index: usize, row: &PasteRow, zone: &Zone, has_focus: bool) -> Html {
    let name = |field: &str| format!("rows[{index}][{field}]");
    let note_id = (!row.note.is_empty()).then(|| format!("paste-note-{index}"));
    let height: usize = row.text.lines().map(|line| 1 + line.len() / CHARS_PER_LINE).sum();
    html! {
        div class="paste-row" role="group" aria-label={ "Line " (row.line) } data-noted[note_id.is_some()] {
            input type="hidden" name=(name("line")) value=(row.line);
            @if let Some(near) = row.near {
                input type="hidden" name=(name("near")) value=(near.0);
            }
            label class="choice paste-line" {
                input type="checkbox" name=(name("add")) value="true" checked[row.add]
                    aria-label={ "Add line " (row.line) } aria-describedby=[note_id.as_deref()];
                (row.line)
            }
            input class="input paste-time" name=(name("time")) value=(row.time) placeholder="Time"
                size=(row.time.len().max(1)) autocomplete="off" autofocus[has_focus]
                aria-label={ "Time (" (zone.name) ")" } aria-describedby=[note_id.as_deref()];
            input class="input paste-author" name=(name("author")) value=(row.author)
                placeholder="Author" autocomplete="off" aria-label="Author";
            textarea class="input paste-text" name=(name("text")) rows=(height.max(1)) aria-label="Text" {
                (row.text)
            }
            @if let Some(id) = &note_id {
                input type="hidden" name=(name("note")) value=(row.note);
                p class="paste-note" id=(id) { (capitalize(&row.note)) "." }
            }
        }
    }
}
