//! Runs a stream's query again when its time range changes, and lets Back return to the view before.
//!
//! A drag or a choice of range is too slight a gesture to take over a stream, or to reach a source
//! that is protected. In those cases it only sets the range, and Run sends the query.

use super::added::{AddedQueries, find_typed_text};
use super::examples::submit_editor;
use crate::api::codec::from_json;
use crate::api::streams::StreamData;
use crate::ui::dom::closest;
use crate::ui::query_fields::{Draft, Fields, format_field_time};
use crate::ui::query_string::with_param;
use crate::ui::reactive::effect;
use crate::ui::stream_context::StreamContext;
use evidence::query::Query;
use evidence::query::variables::is_filled_from;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::model::event::SourceMode;
use leptos::prelude::*;
use leptos::web_sys::Event;
use leptos_router::hooks::use_location;
use serde::Deserialize;
use service_types::plan::{Plan, Step, choose_step};
use service_types::records::SourceDescription;
use service_types::restrictions::SourceRestriction;
use views::evidence::EvidenceBody;

/// Bubbles from a chart at the end of a drag, before `app/web/src/zoom-history.js` adds an entry to
/// the browser's history.
const DRAG_EVENT: &str = "inquest:drag";

/// The result beneath the query box.
#[derive(Clone, PartialEq)]
struct Shown {
    id: EvidenceId,
    query: Query,
    /// The query as it was typed, as far as this page knows.
    text: String,
}

/// The part of a chart's `data-view` that says what is in sight.
#[derive(Deserialize)]
struct VisibleRange {
    from: Micros,
    to: Micros,
}

/// Provided as context by the page of a stream that has a source.
#[derive(Clone, Copy)]
pub(crate) struct Reruns {
    source: Memo<SourceDescription>,
    shown: Memo<Option<Shown>>,
    is_allowed: Memo<bool>,
    added: AddedQueries,
}

impl Reruns {
    pub(crate) fn provide(
        data: Memo<StreamData>,
        source: Memo<SourceDescription>,
        restriction: Memo<SourceRestriction>,
    ) {
        let stream = expect_context::<StreamContext>();
        let search = use_location().search;
        let shown = Memo::new(move |previous: Option<&Option<Shown>>| {
            let data = data.read();
            let (record, _) = data.expanded.as_ref()?;
            let EvidenceBody::Run(run) = &record.body else { return None };
            let query = run.query.clone();
            // A link within the page may have taken the text out of the URL.
            let earlier = previous.and_then(Option::as_ref).map(|shown| shown.text.clone());
            let text = find_typed_text(&search.read(), &query)
                .or(earlier.filter(|text| is_filled_from(&query, text)))
                .unwrap_or_else(|| query.ask.entered_text().into_owned());
            Some(Shown { id: record.id, query, text })
        });
        let is_allowed = Memo::new(move |_| {
            let is_open = source.with(|source| !source.recording && !source.is_limited_to_groups);
            let is_normal = restriction.read().mode == SourceMode::Normal;
            is_open && is_normal && stream.owns() && stream.can_query()
        });
        provide_context(Self { source, shown, is_allowed, added: expect_context() });
    }

    /// Whether a change of range sends a query.
    pub(crate) fn is_allowed(self) -> bool {
        self.is_allowed.get()
    }

    /// The query of the result beneath the box, with the variables that it was typed with.
    pub(crate) fn typed_text(self) -> Option<String> {
        Some(self.shown.read().as_ref()?.text.clone())
    }

    /// Connects the query editor to the chart beneath it. Returns what to call when a range has been
    /// chosen.
    pub(super) fn connect(self, draft: Draft) -> Callback<()> {
        effect(move |_| {
            let listener = window_event_listener_untyped(DRAG_EVENT, move |event| {
                untrack(|| self.follow_drag(&event, draft));
            });
            on_cleanup(move || listener.remove());
        });
        Callback::new(move |()| untrack(|| self.follow_choice(draft)))
    }

    fn follow_drag(self, event: &Event, draft: Draft) {
        let Some(shown) = self.shown.get() else { return };
        let Some(window) = read_dragged_window(event, shown.id) else { return };
        let fields = self.to_fields(&shown);
        link_current_entry(shown.id, Some(&fields));
        let typed = draft.text.get();
        // An unfinished query must neither be sent nor be overwritten.
        let is_unedited =
            ["", fields.text.trim()].contains(&typed.trim()) && !self.added.is_edited();
        let has_finer_points = shown
            .query
            .ask
            .step_secs()
            .is_some_and(|secs| choose_automatic_step(window, &self.source.read()) < secs);
        if self.is_allowed() && is_unedited && has_finer_points {
            if typed.trim().is_empty() {
                draft.put(fields);
            }
            draft.put_window(format_field_time(window.start), format_field_time(window.end));
            draft.step.set(String::new());
            submit_editor();
        }
    }

    fn follow_choice(self, draft: Draft) {
        if !self.is_allowed() || draft.text.read().trim().is_empty() {
            return;
        }
        if let Some(shown) = self.shown.get() {
            let fields = self.to_fields(&shown);
            // A step that suited the old range by default may be far too fine for the new one.
            if fields.step.is_empty() && draft.step.get() == Fields::of(&shown.query).step {
                draft.step.set(String::new());
            }
            link_current_entry(shown.id, Some(&fields));
            add_entry();
        }
        submit_editor();
    }

    /// Lets Back return to the shown result. Call it before the log explorer changes its range or its filters.
    pub(crate) fn keep_search(self) {
        if let Some(shown) = self.shown.get_untracked() {
            link_current_entry(shown.id, None);
            add_entry();
        }
    }

    /// The fields that repeat the query, without a step that is the automatic one anyway.
    fn to_fields(self, Shown { query, text, .. }: &Shown) -> Fields {
        let mut fields = Fields { text: text.clone(), ..Fields::of(query) };
        if query.ask.step_secs() == Some(choose_automatic_step(query.window, &self.source.read())) {
            fields.step.clear();
        }
        fields
    }
}

/// `None` unless the event comes from the page's own chart of `evidence`, or one that is stacked
/// with it, rather than a drawer's.
fn read_dragged_window(event: &Event, evidence: EvidenceId) -> Option<Window> {
    let own = format!("#main .chart[data-spec*='/{evidence}/chart.json']");
    let chart = closest(event, &format!("{own}, .results-together .chart"))?;
    let VisibleRange { from, to } = from_json(&chart.get_attribute("data-view")?).ok()?;
    Some(Window { start: from, end: to })
}

/// The step in seconds that the server gives a query whose field Step is empty.
fn choose_automatic_step(window: Window, source: &SourceDescription) -> u32 {
    let secs = choose_step(window, source.max_points);
    let plan = Plan { window, step: Step::Every { secs, chosen: true, piece_secs: None } };
    let Step::Every { secs: for_peaks, .. } = plan.keep_peaks("", source).step else { return secs };
    for_peaks
}

/// Makes the current entry of the browser's history name the result, and the editor's `fields`.
/// The router is not told, because nothing on the page has to change until the user comes back.
fn link_current_entry(evidence: EvidenceId, fields: Option<&Fields>) {
    let (Ok(history), Ok(mut url)) = (window().history(), window().location().search()) else {
        return;
    };
    let id = evidence.to_string();
    for (name, value) in fields.into_iter().flat_map(Fields::named).chain([("e", id.as_str())]) {
        url = with_param(url.trim_start_matches('?'), name, value);
    }
    let set: Vec<_> =
        url.split(['?', '&']).filter(|pair| !pair.is_empty() && !pair.ends_with('=')).collect();
    let state = history.state().unwrap_or_default();
    let _ = history.replace_state_with_url(&state, "", Some(&format!("?{}", set.join("&"))));
}

/// Adds a copy of the current entry, which the form replaces once its query has been sent.
fn add_entry() {
    if let Ok(history) = window().history() {
        let _ = history.push_state(&history.state().unwrap_or_default(), "");
    }
}
