//! The overview's charts. The server draws them, so they show before any script runs.

use super::inline::inline_chart;
use super::menu::chart_menu;
use super::refresh::{keep_current, memoize_cards};
use super::run_status::{prepare_run, run_status};
use super::time_range::range_around_onset;
use crate::api::charts::{chart_cards, find_kafka_stream};
use crate::api::leadership::TakeLeadership;
use crate::ui::appearance;
use crate::ui::chip::{chip_list, id_chip};
use crate::ui::dialog::dialog_button;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::{effect, spawn_local};
use crate::ui::status::{Tone, badge, empty_state, status};
use crate::ui::time::short_time;
use evidence::time::Micros;
use ledger::id::{ActionId, EvidenceId, StreamKey};
use ledger::rules::Verdict;
use ledger::rules::action_status::ActionStatus;
use leptos::prelude::*;
use service_types::charts::{ChartCard, ChartCards};
use views::chip::Chips;

/// Keeps the cards current.
fn follow_cards(page: PageContext, initial: ChartCards) -> RwSignal<ChartCards> {
    let seq = initial.seq;
    let data = RwSignal::new(initial);
    let is_stale = keep_current(data, seq, move |at| chart_cards(page.slug(), at));
    // The watched query's card follows its readings.
    effect(move |previous: Option<Option<Micros>>| {
        let latest =
            page.header.with(|header| Some(header.watch.as_ref()?.last.as_ref()?.executed_at));
        if previous.is_some_and(|previous| previous != latest) {
            is_stale.set(true);
        }
        latest
    });
    data
}

/// What the rest of the overview shows, which decides which charts it still needs.
#[derive(Clone, Copy)]
pub(crate) struct ChartChoice {
    /// The result that the time axis draws.
    pub(crate) drawn: Memo<Option<EvidenceId>>,
    pub(crate) has_pins: Memo<bool>,
    /// Whether the time axis has lanes of leadership.
    pub(crate) has_lanes: Memo<bool>,
    pub(crate) follows_leadership: Memo<bool>,
}

pub(crate) struct Charts {
    /// The menu of the pinned chart that the time axis draws.
    pub(crate) drawn_menu: AnyView,
    /// The charts that the axis does not show.
    pub(crate) cards: AnyView,
}

impl ChartChoice {
    /// Pinned and watched charts stay, unless the axis draws them. Of those that Inquest chose, the page
    /// takes one if the axis has no series.
    fn keeps(self, card: &ChartCard, is_first: bool, watched: Option<EvidenceId>) -> bool {
        let (id, drawn) = (Some(card.links.pin.evidence), self.drawn.get());
        if self.has_pins.get() || id == watched {
            return !self.is_drawn(card);
        }
        is_first && !self.has_lanes.get() && drawn.is_none()
    }

    /// Another view of the same result, such as an action's effect, is a chart of its own.
    fn is_drawn(self, card: &ChartCard) -> bool {
        Some(card.links.pin.evidence) == self.drawn.get() && card.links.pin.view.is_empty()
    }
}

pub(crate) fn render_charts(page: PageContext, initial: ChartCards, choice: ChartChoice) -> Charts {
    let data = follow_cards(page, initial);
    let chips = Signal::derive(move || data.read().chips.clone());
    let shown = memoize_cards(move || {
        let watched = page.header.with(|header| Some(header.watch.as_ref()?.evidence));
        let cards = data.read().cards.clone().into_iter().enumerate();
        let kept = cards.filter(|(index, card)| choice.keeps(card, *index == 0, watched));
        kept.map(|(_, card)| card).collect()
    });
    let notice = Memo::new(move |_| data.read().notice.clone());
    let cards = move || {
        let cards = shown.get();
        if !cards.is_empty() || choice.has_lanes.get() {
            cards.into_iter().map(|one| card(one, chips)).collect_view().into_any()
        } else if !notice.read().is_empty() {
            explain_missing_leadership(&notice.get())
        } else if choice.drawn.get().is_some() || choice.follows_leadership.get() {
            ().into_any()
        } else {
            offer_leadership(page)
        }
    };
    let drawn = memoize_cards(move || {
        let is_pinned = |card: &&ChartCard| choice.has_pins.get() && choice.is_drawn(card);
        data.read().cards.iter().filter(is_pinned).cloned().collect()
    });
    let drawn_menu = move || drawn.get().pop().map(|card| chart_menu(&card.title, card.links));
    Charts {
        drawn_menu: drawn_menu.into_any(),
        cards: view! { <div class="chart-cards">{cards}</div> }.into_any(),
    }
}

fn card(card: ChartCard, chips: Signal<Chips>) -> AnyView {
    let ChartCard { title, figure, detail, warning, as_of, html, actions, links, .. } = card;
    let cited = chip_list([links.pin.evidence], chips);
    let menu = chart_menu(&title, links);
    view! {
        <section class="card">
            <header class="card-header">
                <h2 title=title.clone()>{title.clone()}</h2>
                <span class="push">{cited}</span>
                {menu}
            </header>
            <div class="card-body">
                <p class="key-figure">
                    <span class="figure">{figure}</span> " " <span class="meta">{detail}</span> " "
                    {warning.map(|text| badge(Tone::Warning, Icon::Warn, &text))}
                    {as_of.map(|at| view! { <span class="meta push">"As of " {short_time(at)}</span> })}
                </p>
                {inline_chart(html)}
                {actions.into_iter().map(action_row).collect_view()}
            </div>
        </section>
    }
    .into_any()
}

fn action_row((id, title, verdict): (ActionId, String, Option<Verdict>)) -> AnyView {
    let outcome = match verdict {
        Some(Verdict::Improved) => Some(ActionStatus::Improved),
        Some(Verdict::None) => Some(ActionStatus::NoEffect),
        Some(Verdict::Worse) => Some(ActionStatus::Worse),
        Some(Verdict::Mixed) => Some(ActionStatus::Mixed),
        _ => None,
    };
    let outcome = outcome.map(|outcome| {
        let (tone, symbol) = appearance::of_action(outcome);
        status(tone, symbol, outcome.label())
    });
    view! {
        <p class="cluster"><span class="grow">{title} " " {id_chip(id)}</span> {outcome}</p>
    }
    .into_any()
}

fn explain_missing_leadership(notice: &str) -> AnyView {
    let retry = dialog_button("Choose another time", "button", "query-leadership", &[]);
    let content = empty_state(Icon::None, "No leadership data", notice, Some(retry));
    view! { <section class="card">{content}</section> }.into_any()
}

/// A button that charts leadership, shown if the user can query a source with Kafka metrics.
fn offer_leadership(page: PageContext) -> AnyView {
    let stream = RwSignal::new(None);
    let can_query = Memo::new(move |_| page.can_write() && !page.header.read().me.asks.is_empty());
    effect(move |_| {
        if can_query.get() {
            let lookup = find_kafka_stream(page.slug());
            spawn_local(async move {
                stream.try_set(lookup.await.ok().flatten());
            });
        }
    });
    let form = move || stream.get().filter(|_| can_query.get()).map(|key| query_form(page, key));
    form.into_any()
}

fn query_form(page: PageContext, stream: StreamKey) -> AnyView {
    let action = prepare_run::<TakeLeadership>();
    let (from, to) = range_around_onset(page);
    view! {
        <CommandForm action name="chart-leadership">
            {hidden("stream", stream.0)} {hidden("from", from)} {hidden("to", to)}
            <button type="submit" class="button">"Chart Kafka leadership"</button>
            {run_status(action)}
        </CommandForm>
    }
    .into_any()
}
