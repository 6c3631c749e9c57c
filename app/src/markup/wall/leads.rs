//! What the first look found, which fills the rail until there is a hypothesis.

use super::parts::{List, Priority, describe_age, draw_row, draw_warning, format_time};
use crate::markup::changes::facts::{draw_meta, draw_sentence};
use crate::markup::html::{Html, html};
use crate::markup::overview::first_screen::Scene;
use evidence::time::Micros;
use service_types::alerts::FirstLeads;
use service_types::changes::{Answer, Group, OrderOfEvents, Sentence, ServiceState};

pub(super) fn draw_leads(scene: &Scene<'_>, now: Micros) -> Html {
    let mut list = List { title: "Leads", class: "wall-leads", ..List::default() };
    let mut omitted = 0;
    if let Some(leads) = &scene.leads {
        let order = &leads.view.order;
        if !order.is_empty() {
            list.rows = draw_answers(order, now);
            omitted = order.other_changes + order.folded.len() + order.passing_on.len();
        }
        if order.is_empty() || order.has_only_changes() {
            list.rows.extend(draw_services(leads));
        }
        list.preface = html! {
            div {
                (draw_meta("Leads to check, not causes")) " "
                @if let Some(windows) = leads.windows {
                    (scene.draw_date(windows.incident.end)) " "
                    (draw_meta(&describe_age(windows.incident.end, now).unwrap_or_default()))
                }
                (scene.draw_doubt(leads).unwrap_or_default())
            }
        };
    } else if scene.view.is_running {
        list.rows.push(draw_row(Priority::Essential, "", &Html::from("Looking for leads…")));
    }
    list.rows
        .extend(scene.skipped.iter().map(|why| draw_row(Priority::Normal, "", &draw_warning(why))));
    List { total: list.rows.len() + omitted, ..list }.draw()
}

fn draw_answers(order: &OrderOfEvents, now: Micros) -> Vec<Html> {
    let mut rows = Vec::new();
    for group in Group::ALL {
        for (index, answer) in order.list_group(group).into_iter().enumerate() {
            let priority = match (group, index) {
                (Group::Changes, _) => rank_change(answer, &order.changed),
                (Group::Metrics, 0) => Priority::High,
                (_, 0) => Priority::Normal,
                _ => Priority::Detail,
            };
            let time = answer.at.map(|at| format_time(at, now));
            let place = order.describe_timing(answer).unwrap_or_else(|| group.title().to_owned());
            let label =
                answer.resolved_incident.as_ref().map(|_| "From a resolved incident".to_owned());
            let caption = draw_meta(
                &time.into_iter().chain([place]).chain(label).collect::<Vec<_>>().join(" · "),
            );
            rows.push(draw_row(
                priority,
                "",
                &(caption + draw_lead(&answer.title, answer.list_additions().next())),
            ));
        }
    }
    rows
}

/// The last change before a fault is its likeliest trigger, so a full wall drops the older ones.
fn rank_change(change: &Answer, changes: &[Answer]) -> Priority {
    let is_later = |other: &&Answer| other.precedes == change.precedes && other.at > change.at;
    match changes.iter().filter(is_later).count() {
        0 => Priority::Normal,
        1 => Priority::Detail,
        2 => Priority::OldChange,
        _ => Priority::OldEvent,
    }
}

/// The headline, and the services that changed beyond their noise.
fn draw_services(leads: &FirstLeads) -> impl Iterator<Item = Html> {
    let services = leads.view.services.iter().filter(|row| row.state != ServiceState::WithinNoise);
    let rows = services
        .map(|row| draw_row(Priority::Detail, "", &draw_lead(&row.name, row.sentences.first())));
    [draw_row(Priority::High, "", &draw_lead(&leads.headline, None))].into_iter().chain(rows)
}

fn draw_lead(title: &str, fact: Option<&Sentence>) -> Html {
    let fact = fact.map(draw_sentence).unwrap_or_default();
    html! { h3 { (title) } p { (fact) } }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_wall_drops_the_oldest_change_first() {
        let changes =
            [10, 20, 30, 40].map(|time| Answer { at: Some(Micros(time)), ..Answer::default() });
        let priorities = changes.each_ref().map(|change| rank_change(change, &changes) as u8);
        assert!(priorities.is_sorted_by(|older, newer| older < newer), "{priorities:?}");
    }
}
