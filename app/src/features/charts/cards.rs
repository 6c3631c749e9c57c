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
    /// The result that the alert's card draws.
    pub(crate) drawn: Signal<Option<EvidenceId>>,
    pub(crate) has_pins: Memo<bool>,
    /// Whether the card with the lanes of leadership is shown.
    pub(crate) has_lanes: Memo<bool>,
    pub(crate) follows_leadership: Memo<bool>,
}

/// The first chart goes above the hypotheses, and the others beneath them.
pub(crate) struct Charts {
    pub(crate) first: AnyView,
    pub(crate) others: AnyView,
}

impl ChartChoice {
    /// Pinned and watched charts stay. Of those that Inquest chose, the page takes at most one.
    fn keeps(self, card: &ChartCard, is_first: bool, watched: Option<EvidenceId>) -> bool {
        let (id, drawn) = (Some(card.links.pin.evidence), self.drawn.get());
        if id == watched {
            return true;
        }
        if self.has_pins.get() {
            return id != drawn || !card.actions.is_empty();
        }
        let is_leadership = card.links.page.starts_with("leadership");
        is_first && !self.has_lanes.get() && (drawn.is_none() || is_leadership)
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
    let first = move || match shown.read().first() {
        Some(first) => Some(card(first.clone(), chips)),
        None if choice.has_lanes.get() || notice.read().is_empty() => None,
        None => Some(explain_missing_leadership(&notice.get())),
    };
    let others = move || {
        let cards = shown.get();
        let has_subject = !cards.is_empty()
            || !notice.read().is_empty()
            || choice.drawn.get().is_some()
            || choice.has_lanes.get()
            || choice.follows_leadership.get();
        if !has_subject {
            return offer_leadership(page);
        }
        cards.into_iter().skip(1).map(|one| card(one, chips)).collect_view().into_any()
    };
    Charts {
        first: view! { <div class="chart-cards overview-chart">{first}</div> }.into_any(),
        others: view! { <div class="chart-cards">{others}</div> }.into_any(),
    }
}

fn card(card: ChartCard, chips: Signal<Chips>) -> AnyView {
    let ChartCard { title, figure, detail, warning, as_of, html, actions, links } = card;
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
pub(crate) fn offer_leadership(page: PageContext) -> AnyView {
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
            {hidden("stream", stream.0)} {hidden("what", "overview")}
            {hidden("from", from)} {hidden("to", to)}
            <button type="submit" class="button">"Chart Kafka leadership"</button>
            {run_status(action)}
        </CommandForm>
    }
    .into_any()
}
