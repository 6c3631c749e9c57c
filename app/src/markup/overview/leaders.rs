//! Draws the overview's card "Leadership per broker", with the lanes of the wall.

use super::present::draw_label;
use crate::format::state_word;
use crate::markup::fragments::LeadersCard;
use crate::markup::html::{Html, html};
use crate::markup::wall::axis::TimeAxis;
use crate::markup::wall::leaders::{draw_lanes, find_extent};
use crate::markup::wall::parts::find_later_state;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use api::backend::Session;
use api::leaders::Leaders;
use api::services::Services;
use evidence::display::format_value;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::shows_kafka_views;

/// More lanes would push the hypotheses off a laptop's screen, so the steadiest brokers share one.
const MAX_LANES: usize = 10;
/// What fits the narrow column of names.
const MAX_SHORT_NAME_CHARS: usize = 9;

/// Shows the newest reading. A stored snapshot without a history keeps its bars among the charts.
pub(crate) async fn draw_leaders_card(
    backend: &dyn Services,
    session: &Session,
    slug: &Slug,
    state: &State,
    at: Option<Micros>,
) -> LeadersCard {
    let is_followed = at.is_none() && backend.follows_kafka(state);
    let mut card = LeadersCard { is_followed, ..LeadersCard::default() };
    // The rest of the overview must load even if this fails, and the next poll tries again.
    if (is_followed || shows_kafka_views(state))
        && let Ok(Some(leaders)) = backend.read_leaders(session, slug, state, at).await
    {
        let history = find_extent(&leaders).filter(|window| window.start < window.end);
        if history.is_some() || leaders.is_live || leaders.problem.is_some() {
            let axis = history.map(|window| TimeAxis { window, is_live: leaders.is_live });
            card.html = draw(state, &leaders, axis);
            card.live_at = leaders.is_live.then_some(leaders.at);
            card.replaces_stored = state.overview_pins.is_empty();
        }
    }
    card
}

/// A live card also has its time, which the style sheet shows instead once the page is late.
fn draw(state: &State, leaders: &Leaders, axis: Option<TimeAxis>) -> Html {
    let mut date = format!("As of {}", leaders.at.short());
    let later_state = find_later_state(state, leaders.at).filter(|_| !leaders.is_live);
    date.extend(later_state.map(|later| format!(", before it was {}", state_word(later))));
    let has_long_names =
        leaders.brokers.iter().any(|broker| broker.name.chars().count() > MAX_SHORT_NAME_CHARS);
    let mut notes = vec!["Partitions led".to_owned()];
    notes.extend(leaders.even_share.map(|share| format!("Even share {}", format_value(share, ""))));
    notes.extend(leaders.coarse_history.map(|coarse| format!("History {}", coarse.describe())));
    html! {
        p class="leaders-time" {
            @if leaders.is_live { (draw_label("status is-live", Tone::Success, Icon::Dot, "Live")) " " }
            @if leaders.is_live || leaders.problem.is_some() {
                (draw_label("status", Tone::Warning, Icon::Warn, &date))
            } @else {
                span class="meta" { (date) }
            }
        }
        p class="leaders-summary" { (leaders.summary) }
        @if let Some(problem) = &leaders.problem {
            p { (draw_label("status caution", Tone::Warning, Icon::Warn, problem)) }
        }
        div class="leader-lanes" data-long-names[has_long_names] data-overtaken[later_state.is_some()] {
            (draw_lanes(leaders, axis, MAX_LANES))
            @if let Some(axis) = axis { (axis.draw_ticks()) (axis.draw_markers(state)) }
        }
        p class="meta" { (notes.join(" · ")) }
    }
}
