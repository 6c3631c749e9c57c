//! The overview's card "Leadership per broker".

use super::present::draw_label;
use crate::format::state_word;
use crate::markup::fragments::LeadersCard;
use crate::markup::html::{Html, html};
use crate::markup::leadership::Leadership;
use crate::markup::wall::parts::find_later_state;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::shows_kafka_views;
use service_types::leaders::LeadersLayout;
use services::Services;
use services::caller::Session;

/// Shows the newest reading.
pub(crate) async fn draw_leaders_card(
    backend: &Services,
    session: &Session,
    slug: &Slug,
    state: &State,
    at: Option<Micros>,
) -> LeadersCard {
    let is_followed = at.is_none() && backend.kafka.follows_kafka(state);
    let mut card = LeadersCard { is_followed, ..LeadersCard::default() };
    // The rest of the overview must load even if this fails, and the next poll tries again.
    if (is_followed || shows_kafka_views(state))
        && let Ok(Some(leaders)) = backend.kafka.read_leaders(session, slug, state, at).await
    {
        let leadership = Leadership::load(backend, &leaders, LeadersLayout::Card).await;
        card.html = draw(state, &leadership);
        card.live_at = leaders.is_live.then_some(leaders.at);
        card.replaces_stored = state.overview_pins.is_empty();
    }
    card
}

/// A live card also has its time, which the style sheet shows instead once the page is late.
fn draw(state: &State, leadership: &Leadership<'_>) -> Html {
    let leaders = leadership.leaders;
    let mut date = format!("As of {}", leaders.at.short());
    let later_state = find_later_state(state, leaders.at).filter(|_| !leaders.is_live);
    date.extend(later_state.map(|later| format!(", before it was {}", state_word(later))));
    html! {
        p class="leaders-time" {
            @if leaders.is_live { (draw_label("status is-live", Tone::Success, Icon::Dot, "Live")) " " }
            @if leaders.is_live || leaders.problem.is_some() {
                (draw_label("status", Tone::Warning, Icon::Warn, &date))
            } @else {
                span class="meta" { (date) }
            }
        }
        div class="stack tight" data-overtaken[leadership.is_overtaken(state)] {
            (leadership.draw_headline(None))
            @for warning in leadership.list_warnings() {
                p { (draw_label("status caution", Tone::Warning, Icon::Warn, warning)) }
            }
            (leadership.draw_chart())
            @for note in leadership.list_notes() { p class="meta" { (note) } }
        }
    }
}
