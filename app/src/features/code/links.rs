//! Links that run a code query and open its result in the drawer.

use crate::api::write::RunQuery;
use crate::glue::now_us;
use crate::live::Live;
use crate::ui::dialog::Overlays;
use crate::ui::error::describe;
use crate::ui::form::{CommandSeed, command_id};
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::submission::Submission;
use crate::ui::toast::Toasts;
use evidence::time::Window;
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::{Progress, State};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::location::Url;
use service_types::records::RunStarted;

/// Lists the commits of a time range.
pub(crate) const LOG_QUERY: &str = "log";

/// Prefers a source that is named after the service, and then a stream that the user may query.
pub(crate) fn choose_code_stream(
    page: PageContext,
    streams: &[(StreamKey, String)],
    service: &str,
) -> Option<StreamKey> {
    let header = page.header.read();
    let best = (streams.iter())
        .min_by_key(|(key, source)| (!source.contains(service), !header.me.asks.contains(key)));
    best.map(|(key, _)| key.clone())
}

/// The latest run of a query in a stream, and whether it is pending or has a result that stands.
fn find_code_run(
    state: &State,
    stream: &StreamKey,
    text: &str,
    window: Option<Window>,
) -> Option<(EvidenceId, bool)> {
    let own = state.evidence.values().rev().filter(|record| record.stream == *stream);
    let mut runs = own.filter_map(|record| Some((record.id, record.run()?)));
    let (id, run) = runs.find(|(_, run)| {
        run.query.ask.text() == text
            && window.is_none_or(|window| window.start.secs() == run.query.window.start.secs())
    })?;
    let is_usable = match &run.progress {
        Progress::Pending => true,
        Progress::Answered(answered) => answered.summary.reason.is_none(),
        Progress::Ended { .. } => false,
    };
    Some((id, is_usable && !state.is_retracted(id)))
}

/// Whether the query failed because the repository lacks a tag, commit or path that it names.
fn lacks_target(state: &State, id: EvidenceId) -> bool {
    let reason = state.evidence.get(&id).and_then(|record| record.summary()?.reason.as_ref());
    reason.is_some_and(|reason| matches!(reason.code.as_str(), "unknown_revision" | "unknown_path"))
}

/// The links of the results on a stream's page, which provides them as context.
#[derive(Clone, Copy)]
pub(crate) struct StreamPageLinks(pub(crate) CodeLinks);

/// Makes links for one stream.
#[derive(Clone, Copy)]
pub(crate) struct CodeLinks {
    page: PageContext,
    stream: StoredValue<StreamKey>,
    run: Submission<RunStarted>,
    seed: StoredValue<String>,
    live: Live,
    overlays: Overlays,
    /// The line to mark in the next result.
    line: StoredValue<Option<u32>>,
    /// A result to open once it has reached this browser.
    awaited: RwSignal<Option<EvidenceId>>,
    /// The time range of the queries, if they need one.
    window: Option<Window>,
    /// The time whose commits are opened instead, if a revision is not found.
    fallback: StoredValue<Option<Window>>,
}

impl CodeLinks {
    pub(crate) fn new(page: PageContext, stream: StreamKey) -> Self {
        let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
        let links = Self {
            page,
            stream: StoredValue::new(stream),
            run: Submission::to::<RunQuery>(),
            seed: StoredValue::new(seed),
            live: use_context::<Live>().unwrap_or_default(),
            overlays: Overlays::current(),
            line: StoredValue::new(None),
            awaited: RwSignal::new(None),
            window: None,
            fallback: StoredValue::new(None),
        };
        let toasts = Toasts::current();
        effect(move |_| match links.run.value.get() {
            Some(Ok(RunStarted::InLine { evidence, .. })) => links.awaited.set(Some(evidence)),
            Some(Ok(refused)) => toasts.warn(refused.message()),
            Some(Err(error)) => toasts.warn(format!("{} {}", describe(&error), error.hint())),
            None => {}
        });
        effect(move |_| {
            let Some(id) = links.awaited.get() else { return };
            let fallback = links.fallback.get_value();
            let is_missing = links.live.with_displayed(|incident| {
                let state = &incident?.state;
                let is_ready =
                    state.has(id.into()) && (fallback.is_none() || !state.is_pending(id));
                let names_revision = state.find_run(id)?.query.ask.text() != LOG_QUERY;
                is_ready.then(|| names_revision && lacks_target(state, id))
            });
            let Some(is_missing) = is_missing else { return };
            links.awaited.set(None);
            if is_missing && fallback.is_some() {
                untrack(|| links.within(fallback).open(LOG_QUERY, None));
            } else {
                let line = links.line.get_value().map(|line| line.to_string()).unwrap_or_default();
                links.overlays.open_item(id.into(), &line);
            }
        });
        links
    }

    pub(crate) fn within(self, window: Option<Window>) -> Self {
        Self { window, ..self }
    }

    pub(crate) fn with_fallback(self, window: Option<Window>) -> Self {
        self.fallback.set_value(window);
        self
    }

    /// Without JavaScript, and for a user who cannot query the stream, the link leads to the stream
    /// with the query filled in.
    pub(crate) fn render(self, text: String, line: Option<u32>, label: String) -> AnyView {
        self.render_link(None, text, line, label)
    }

    /// Like [`Self::render`], with a class.
    pub(crate) fn render_as(self, class: &'static str, text: String, label: String) -> AnyView {
        self.render_link(Some(class), text, None, label)
    }

    fn render_link(
        self,
        class: Option<&'static str>,
        text: String,
        line: Option<u32>,
        label: String,
    ) -> AnyView {
        let stream = self.stream.get_value();
        let mut path = format!("s/{stream}?text={}", Url::escape(&text));
        if let Some(Window { start, end }) = self.window {
            path += &format!("&from={}&to={}", start.rfc3339(), end.rfc3339());
        }
        let title = text.clone();
        let on_click = move |event: MouseEvent| {
            if !(event.ctrl_key() || event.meta_key() || event.shift_key())
                && self.open(&text, line)
            {
                event.prevent_default();
            }
        };
        view! { <a class=class href=self.page.path(&path) title=title on:click=on_click>{label}</a> }.into_any()
    }

    /// Whether a click on one of the links ran this query. Its event can arrive before the response.
    pub(crate) fn has_started(self, id: EvidenceId) -> bool {
        let last = self.run.value.get_untracked();
        self.run.pending.get_untracked()
            || matches!(last, Some(Ok(RunStarted::InLine { evidence, .. })) if evidence == id)
    }

    pub(crate) fn may_query(self) -> bool {
        self.page.can_write() && self.page.header.read().me.asks.contains(&self.stream.read_value())
    }

    /// Reuses an earlier result, unless the query is of the default branch, which moves.
    pub(crate) fn open(self, text: &str, line: Option<u32>) -> bool {
        let stream = self.stream.get_value();
        let earlier = self
            .live
            .with_displayed(|incident| find_code_run(&incident?.state, &stream, text, self.window));
        self.line.set_value(line);
        if let Some((id, true)) = earlier.filter(|_| !text.contains("HEAD")) {
            self.awaited.set(Some(id));
            return true;
        }
        let may_query = self.may_query();
        if may_query && !self.run.pending.get_untracked() {
            let run_id = command_id(&self.seed.get_value(), "code", now_us().unsigned_abs());
            let edges = self.window.map(|window| [window.start.rfc3339(), window.end.rfc3339()]);
            let [from, to] = edges.unwrap_or_default();
            self.run.send(&[
                ("slug", self.page.slug().0.as_str()),
                ("command_id", run_id.0.as_str()),
                ("stream", stream.0.as_str()),
                ("text", text),
                // Empty values stand for the source's defaults.
                ("language", ""),
                ("from", from.as_str()),
                ("to", to.as_str()),
            ]);
        }
        may_query
    }
}
