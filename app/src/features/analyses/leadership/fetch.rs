//! Stores the queries that a choice of partitions needs. Only a command does so, and never a URL.

use super::screen::{Screen, change};
use crate::api::leadership::FetchPartitions;
use crate::features::analyses::controls::write_button;
use crate::features::analyses::default_ranges::choose_history;
use crate::features::charts::time_range::{Range, range_around_onset};
use crate::live::live_view;
use crate::ui::field::hidden;
use crate::ui::form::{CommandForm, CommandSeed, command_id, name_form};
use crate::ui::list::CollectView;
use crate::ui::submission::Submission;
use ledger::id::StreamKey;
use leptos::prelude::*;
use service_types::analyses::Params;

#[derive(Clone, Copy)]
pub(super) struct Fetch {
    screen: Screen,
    /// The stream of Kafka's metrics, if the user may query it.
    pub stream: Memo<Option<StreamKey>>,
    /// Whether the user is known to lack that right.
    is_refused: Memo<bool>,
    /// The range that the query dialog starts with.
    default_range: Memo<Range>,
    seed: StoredValue<String>,
}

impl Fetch {
    pub fn new(screen: Screen) -> Self {
        let page = screen.page;
        // They are unknown until the browser has the incident's state.
        let metric_streams = live_view(Vec::<StreamKey>::new(), move |incident| {
            let sources = page.sources.read_untracked();
            let streams = incident.state.streams.iter().filter(|stream| {
                let source =
                    sources.iter().find(|source| stream.source.as_ref() == Some(&source.name));
                source.is_some_and(|source| source.descriptor().has_metrics())
            });
            Some(streams.map(|stream| stream.key.clone()).collect())
        });
        let stream = Memo::new(move |_| {
            let followed = screen.followed.data.with(|live| live.as_ref()?.stream.clone());
            let candidates = match followed {
                Some(stream) => vec![stream],
                None => {
                    let shown = screen.stored.read().dashboard.page.stream.clone();
                    let mut streams = metric_streams.get();
                    streams.sort_by_key(|stream| Some(stream) != shown.as_ref());
                    streams
                }
            };
            let own = page.header.read().me.asks.clone();
            candidates.into_iter().find(|stream| page.can_write() && own.contains(stream))
        });
        let is_refused = Memo::new(move |_| {
            let has_source = !metric_streams.read().is_empty();
            has_source && stream.read().is_none() && screen.read_past_time().is_none()
        });
        let default_range = live_view(range_around_onset(page), move |incident| {
            Some(choose_history(page, &incident.state)).filter(|(from, _)| !from.is_empty())
        });
        let seed =
            StoredValue::new(use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default());
        Self { screen, stream, is_refused, default_range, seed }
    }

    /// Opens the page with `params`, after a query if no stored evidence counts its partitions.
    pub fn choose(self, action: Submission<()>, params: &Params) {
        let name = name_form("choose", &self.screen.link_to(params));
        let command = command_id(&self.seed.read_value(), &name, action.version.get() as u64);
        let (slug, others) = (self.screen.page.slug(), self.list_fields(params));
        let mut fields =
            vec![("slug", slug.0.as_str()), ("command_id", &command.0), ("reuses_stored", "true")];
        fields.extend(others.iter().map(|(name, value)| (name.as_str(), value.as_str())));
        action.send(&fields);
    }

    /// A button that fetches the partitions which the page shows, or else asks somebody who may.
    pub fn offer(self) -> AnyView {
        let screen = self.screen;
        let render = move || {
            if self.stream.read().is_some() {
                return Some(untrack(|| self.render_form()));
            }
            self.is_refused.get().then(|| {
                let partitions = screen.choice.read().describe();
                let question = format!("Which brokers lead the partitions of {partitions}?");
                view! {
                    <p class="cluster">
                        {write_button("Ask for data", "ask", &[("text", &question)])}
                        <span class="meta">"Fetching them needs the right to query the stream of Kafka's metrics."</span>
                    </p>
                }
                .into_any()
            })
        };
        render.into_any()
    }

    fn render_form(self) -> AnyView {
        let (screen, action) = (self.screen, Submission::to::<FetchPartitions>());
        let fields = move || {
            let mut params = screen.choose_partitions(&screen.choice.read().to_string(), "");
            params = change(params, &[("moment", ""), ("leader", &screen.read_param("leader"))]);
            if let Some(counts) = screen.counts.read().as_ref() {
                params = change(params, &[("minute", &counts.at.rfc3339())]);
            }
            let fields = self.list_fields(&params);
            fields.iter().map(|(name, value)| hidden(name, value)).collect_view()
        };
        view! {
            <CommandForm action name="fetch-partitions" answers_here=true>
                {fields}
                <div class="cluster">
                    <button type="submit" class="button">"Fetch the partitions"</button>
                    {render_progress(action)}
                </div>
            </CommandForm>
        }
        .into_any()
    }

    fn list_fields(self, params: &Params) -> Vec<(String, String)> {
        let (from, to) = self.choose_range();
        let stream = self.stream.get().map(|stream| stream.0).unwrap_or_default();
        let own = [("stream", stream), ("from", from), ("to", to)];
        let own = own.into_iter().map(|(name, value)| (name.to_owned(), value));
        let params =
            params.0.iter().map(|(name, value)| (format!("params[{name}]"), value.clone()));
        own.chain(params).collect()
    }

    /// The time that is shown, or else the default.
    fn choose_range(self) -> Range {
        match self.screen.counts.read().as_ref() {
            Some(counts) => match counts.window {
                Some(window) => (window.start.rfc3339(), window.end.rfc3339()),
                None => (String::new(), counts.at.rfc3339()),
            },
            None => self.default_range.get(),
        }
    }
}

/// It stays after a success, because the browser then loads another page.
pub(super) fn render_progress(action: Submission<()>) -> AnyView {
    let is_busy = move || action.pending.get() || matches!(*action.value.read(), Some(Ok(())));
    view! { <span class="meta" role="status">{move || is_busy().then_some("Fetching…")}</span> }
        .into_any()
}
