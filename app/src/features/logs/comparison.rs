//! What patterns and field differences share: progress, the sample, citations, and their view as
//! evidence.

use super::bar::render_refusal;
use super::baseline::{find_baseline, render_baseline};
use super::context::LogContext;
use super::differences::render_differences;
use super::patterns::render_patterns;
use super::task::Outcome;
use super::view::search_on_stream_page;
use crate::live::Live;
use crate::ui::count::grouped;
use crate::ui::item::context::{reveal_cited_line, use_cited_line};
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::text::one_line;
use leptos::html;
use leptos::prelude::*;
use service_types::explore::{Content, SampleSize, Status};
use views::evidence::{EvidenceBody, EvidencePage};

/// A long pattern would fill the finding that cites it.
const MAX_QUOTED_CHARS: usize = 80;

/// Whether the evidence is a request for patterns or field differences.
pub(crate) fn is_comparison(record: &EvidencePage) -> bool {
    let EvidenceBody::Run(run) = &record.body else { return false };
    let kind = run.query.ask.exploration().map(|label| label.kind);
    matches!(kind.as_deref(), Some("patterns" | "fields"))
}

/// Recorded patterns or field differences, as they were cited.
pub(crate) fn render_comparison(evidence: EvidenceId, cite: Option<Callback<String>>) -> AnyView {
    let search = search_on_stream_page();
    let context = LogContext::new(evidence, search, Signal::stored(cite));
    let outcome = context.result;
    let has_baseline = move || outcome.read().ready().and_then(find_baseline).is_some();
    view! {
        {render_refusal(search)}
        <div class="log-comparison recorded">
            <div class="comparison-bar">
                {render_sample(outcome)} {move || has_baseline().then(|| render_baseline(outcome))}
            </div>
            {render_outcome(context, outcome, Place::Evidence)}
        </div>
    }
    .into_any()
}

/// Where a result is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// As the main content of a search's tab.
    Tab,
    /// Beside the patterns, with little space.
    Aside,
    /// On its own as evidence, which is where a citation leads.
    Evidence,
}

/// Progress, notices and the table.
pub(super) fn render_outcome(context: LogContext, outcome: Memo<Outcome>, place: Place) -> AnyView {
    if place == Place::Tab {
        // While this tab is open, a new finding cites its result.
        context.show(outcome);
    }
    let status = move || render_progress(&outcome.get());
    let linked_line = use_cited_line();
    let linked_row = move || if place == Place::Evidence { linked_line.get() } else { None };
    let is_stored = watch_rows_stored(outcome);
    // A number means the same row only if the rows were stored. Otherwise, no row is marked.
    let cited = Signal::derive(move || {
        let row = linked_row()?;
        if is_stored.get()? { Some(row) } else { None }
    });
    let lost = move || {
        let row = linked_row()?;
        if is_stored.get()? {
            return None;
        }
        let text = format!(
            "The cited row {row} cannot be recovered, because this result's rows were not stored. \
             The table below was computed again from its lines."
        );
        Some(notice(Tone::Warning, text))
    };
    let table = move || {
        let outcome = outcome.get();
        let result = outcome.ready()?;
        let rows = RowContext {
            context,
            place,
            window: result.window,
            baseline: find_baseline(result),
            cited,
            evidence: result.evidence,
            is_complete: result.status == Status::Complete,
            is_stored,
        };
        match &result.content {
            Content::Patterns(view) => Some(render_patterns(rows, view)),
            Content::Fields(view) => Some(render_differences(rows, view)),
            _ => None,
        }
    };
    view! { <div class="comparison-status" role="status">{status} {lost}</div> {table} }.into_any()
}

/// A progress bar while any request is running, and after that the result's notices or failure.
fn render_progress(outcome: &Outcome) -> AnyView {
    let is_pending = outcome.ready().is_some_and(|result| result.status == Status::Pending);
    if is_pending || *outcome == Outcome::Loading {
        let progress = view! { <progress aria-hidden="true"></progress> };
        return view! { <p class="cluster meta">{progress} "Reading lines…"</p> }.into_any();
    }
    outcome.render_status()
}

/// Whether the result's rows are stored. `None` until it is complete and the incident's state has loaded.
fn watch_rows_stored(outcome: Memo<Outcome>) -> Memo<Option<bool>> {
    let live = use_context::<Live>().unwrap_or_default();
    effect(move |_| live.request_state());
    Memo::new(move |_| {
        let id =
            outcome.read().ready().filter(|result| result.status == Status::Complete)?.evidence;
        live.with_displayed(|incident| Some(incident?.state.find_stored_rows(id).is_some()))
    })
}

/// What each row of a result needs. Rows are numbered from 1, and cited as in `E-28:4`.
#[derive(Clone, Copy)]
pub(super) struct RowContext {
    pub(super) context: LogContext,
    pub(super) place: Place,
    pub(super) window: Window,
    pub(super) baseline: Option<Window>,
    /// The row that the viewer's link points to.
    pub(super) cited: Signal<Option<u32>>,
    evidence: EvidenceId,
    /// Until the result is complete, the order of the rows may change, so none can be cited.
    is_complete: bool,
    /// Only a stored row is cited by its number.
    is_stored: Memo<Option<bool>>,
}

impl RowContext {
    /// A list item that is marked and scrolled into view while it is the cited row.
    pub(super) fn render_item(self, number: u32, class: &'static str, content: AnyView) -> AnyView {
        let item = NodeRef::<html::Li>::new();
        let is_cited = move || self.cited.get() == Some(number);
        effect(move |_| {
            if let Some(item) = item.get()
                && is_cited()
            {
                reveal_cited_line(item.into());
            }
        });
        let current = move || is_cited().then_some("true");
        view! { <li class=class aria-current=current node_ref=item>{content}</li> }.into_any()
    }

    /// Adds the row's name and citation to the finding being written.
    pub(super) fn render_cite_button(self, number: u32, name: &str) -> AnyView {
        let label = format!("Cite {name}");
        let name = name.to_owned();
        let button = move || {
            let cite = self.context.cite.get()?;
            let name = name.clone();
            let on_click = move |_| {
                let is_stored = self.is_stored.get_untracked() == Some(true);
                let row = if is_stored { Some(number) } else { None };
                cite.run(write_citation(&name, self.evidence, row));
            };
            Some(view! {
                <button type="button" class="link cite" aria-label=label.clone() on:click=on_click>
                    "Cite"
                </button>
            })
        };
        let button = if self.is_complete { Some(button) } else { None };
        button.into_any()
    }
}

/// The name is log text, so it is quoted as code, in which nothing is a citation or markup.
fn write_citation(name: &str, evidence: EvidenceId, row: Option<u32>) -> String {
    let row = row.map(|row| format!(":{row}")).unwrap_or_default();
    // `one_line` strips markup. This first pair of backticks protects the name from that and is
    // itself stripped, so the shortened name is quoted again.
    let code = format!("`{}`", name.replace('`', "'").replace(['\n', '\r'], " "));
    format!("`{}` {evidence}{row}", one_line(&code, MAX_QUOTED_CHARS))
}

/// The window, and how much of it was read.
pub(super) fn render_sample(outcome: Memo<Outcome>) -> AnyView {
    let text = move || {
        let outcome = outcome.get();
        let result = outcome.ready()?;
        let sizes = match &result.content {
            Content::Patterns(view) => {
                [view.sample, view.baseline.map(|(_, size)| size).unwrap_or_default()]
            }
            Content::Fields(view) => [view.selection, view.others],
            _ => return None,
        };
        // With the window as its own reference, the start is printed without its day.
        let window = format_window(result.window, result.window);
        Some(format!("{window} · {}", describe_sample(sizes)))
    };
    view! { <p class="meta grow">{text}</p> }.into_any()
}

fn describe_sample([selected, others]: [SampleSize; 2]) -> String {
    let describe = |SampleSize { sampled, total }| {
        if sampled < total {
            format!("{} of {}", grouped(sampled), grouped(total))
        } else {
            format!("all {}", grouped(total))
        }
    };
    let compared = if others.total > 0 {
        format!(", and {} to compare with", describe(others))
    } else {
        String::new()
    };
    let legend = if is_sampled(selected) || is_sampled(others) { " · ~ estimated" } else { "" };
    format!("Read {} lines{compared}{legend}", describe(selected))
}

pub(super) fn is_sampled(size: SampleSize) -> bool {
    size.sampled < size.total
}

/// `21:45:30–21:50:30`, with the day unless that is the one on which `reference` starts.
pub(super) fn format_window(window: Window, reference: Window) -> String {
    let format = |at: Micros, known: Micros| {
        if at.day() == known.day() { at.clock() } else { at.day_time() }
    };
    let start = format(window.start, reference.start);
    let end = format(window.end, window.start);
    if window.start.secs() == window.end.secs() { start } else { format!("{start}–{end}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_text_in_a_citation_cites_nothing() {
        let text = write_citation("job ` E-1 failed\nsee F-2", EvidenceId(7), Some(3));
        assert_eq!(ledger::text::citations(&text), [(EvidenceId(7).into(), Some(3))]);
    }

    #[test]
    fn estimates_are_mentioned_only_if_a_side_is_sampled() {
        let (all, part) =
            (SampleSize { sampled: 40, total: 40 }, SampleSize { sampled: 50, total: 1_200 });
        assert_eq!(describe_sample([all, SampleSize::default()]), "Read all 40 lines");
        assert_eq!(
            describe_sample([all, part]),
            "Read all 40 lines, and 50 of 1,200 to compare with · ~ estimated"
        );
    }
}
