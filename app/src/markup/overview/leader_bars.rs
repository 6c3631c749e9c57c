//! Draws the overview's card "Partitions led".

use crate::markup::fragments::LeadersCard;
use crate::markup::html::{Html, html};
use api::backend::Session;
use api::leaders::{Balance, BrokerLeaders, BrokerState, Leaders};
use api::services::Services;
use evidence::display::format_value;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use ledger::rules::incident_start;

/// As many names as fit beside the hypotheses.
const MAX_BROKERS: usize = 5;

/// An incident that is not followed keeps the card of its stored evidence among its charts.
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
    if is_followed
        && let Ok(Some(leaders)) = backend.read_leaders(session, slug, state, None).await
        && (leaders.is_live || leaders.problem.is_some())
    {
        card.html = draw(&leaders, leaders.is_steady_since(incident_start(state)));
        card.live_at = leaders.is_live.then_some(leaders.at);
        card.replaces_stored = state.overview_pins.is_empty();
    }
    card
}

/// A live card also has its time, which the style sheet shows instead once the page is late.
/// The style sheet also reduces steady leadership to one row.
fn draw(leaders: &Leaders, is_steady: bool) -> Html {
    let live = if leaders.is_live {
        draw_status("success is-live", "dot", "Live")
    } else {
        Html::default()
    };
    let dated = draw_status("warning", "warn", &format!("As of {} UTC", leaders.at.short()));
    let brokers = choose_brokers(leaders);
    let most = brokers.iter().filter_map(|broker| broker.led).max().unwrap_or(0).max(1) as f64;
    let top = leaders.even_share.map_or(most, |share| share.max(most));
    let mut notes = Vec::new();
    if !matches!(leaders.balance, Balance::Even | Balance::BrokerMissing) {
        notes.push(leaders.balance.label().to_owned());
    }
    notes.extend(leaders.even_share.map(|share| format!("Even share {}", format_value(share, ""))));
    if brokers.len() < leaders.brokers.len() {
        notes.push(format!("{} of {} brokers", brokers.len(), leaders.brokers.len()));
    }
    notes.extend(leaders.problem.clone());
    let style = leaders.even_share.map(|share| format!("--even:{:.3}", share / top));
    html! {
        header { h2 { "Partitions led" } " " (live) " " (dated) }
        ul style=[style] data-steady[is_steady] {
            @for broker in brokers { (draw_bar(broker, top)) }
        }
        p class="meta" { (notes.join(" · ")) }
    }
}

/// Of a large cluster, the brokers in trouble and those furthest from an even share.
fn choose_brokers(leaders: &Leaders) -> Vec<&BrokerLeaders> {
    let mut brokers: Vec<&BrokerLeaders> = leaders.brokers.iter().collect();
    if brokers.len() > MAX_BROKERS {
        let share = leaders.even_share.unwrap_or(0.0);
        let distance =
            |broker: &BrokerLeaders| broker.led.map_or(0.0, |led| (led as f64 - share).abs());
        brokers.sort_by(|one, other| {
            other.state.cmp(&one.state).then(distance(other).total_cmp(&distance(one)))
        });
        brokers.truncate(MAX_BROKERS);
    }
    brokers
}

/// `top` is the count of a bar of full height.
fn draw_bar(broker: &BrokerLeaders, top: f64) -> Html {
    let (tone, icon) = match broker.state {
        BrokerState::Blocked | BrokerState::NotReporting | BrokerState::DirectoryOffline => {
            ("danger", "stop")
        }
        BrokerState::Elevated => ("warning", "warn"),
        BrokerState::Starting => ("info", "clock"),
        _ => ("neutral", "ring"),
    };
    let style = format!("--led:{:.3}", broker.led.unwrap_or(0) as f64 / top);
    html! {
        li class=(tone) {
            span class="truncate" title=(broker.name) { (broker.name) } " "
            b style=(style) { @if let Some(led) = broker.led { (led) } @else { "No data" } } " "
            @if let Some(label) = broker.state.label() { (draw_status(tone, icon, label)) }
        }
    }
}

fn draw_status(classes: &str, icon: &str, text: &str) -> Html {
    html! { span class={ "status " (classes) } { span class={ "icon i-" (icon) } {} (text) } }
}
