//! Draws the other incidents that the overview lists.

use crate::markup::fragments::RelatedScreen;
use crate::markup::html::{Html, html};
use crate::ui::dialog::dialog_url;
use evidence::display::{format_count, format_duration};
use evidence::time::Micros;
use ledger::id::Slug;
use service_types::related::{Link, LinkKind, Nearby, PreviousIncident, Relatives};

pub(crate) fn draw(relatives: &Relatives) -> RelatedScreen {
    let mut list = draw_nearest(&relatives.nearby, relatives.unlisted);
    let mut notice = Html::default();
    for Link { slug, title, kind, .. } in &relatives.links {
        let link = draw_link(slug, title);
        let remark = match kind {
            LinkKind::MergedInto => {
                notice =
                    html! { "This incident was merged into " (link) ", where the work goes on." };
                continue;
            }
            LinkKind::MergedFrom => "It was merged into this incident.",
            LinkKind::AlertMovedTo => "An alert was moved there from this incident.",
            LinkKind::AlertMovedFrom => "This incident's alert was moved from there.",
        };
        list += html! { li { div { (link) p class="meta" { (remark) } } } };
    }
    list.extend((relatives.outside_count > 0).then(|| draw_outside(relatives)));
    let previous = relatives.previous.as_ref().map(draw_previous).unwrap_or_default();
    RelatedScreen { notice, list, previous, may_change: relatives.may_change }
}

fn draw_nearest(listed: &[Nearby], unlisted: usize) -> Html {
    html! {
        @for other in listed { (draw_nearby(other)) }
        @if unlisted > 0 { li { a href="/" { (unlisted) " more began at about the same time" } } }
    }
}

fn draw_outside(Relatives { outside, outside_count, .. }: &Relatives) -> Html {
    html! {
        li {
            details {
                summary { (format_count(*outside_count, "incident")) " outside the scope" }
                ul { (draw_nearest(outside, outside_count.saturating_sub(outside.len()))) }
            }
        }
    }
}

fn draw_previous(previous: &PreviousIncident) -> Html {
    let privacy = if previous.is_private { " (private)" } else { "" };
    let title = format!("Previous incident{privacy}: {}, {}", previous.title, previous.fired.day());
    let follow_ups = (previous.open_follow_ups > 0).then(|| previous.open_follow_ups.to_string());
    let facts = [
        ("Its cause", previous.cause.as_ref()),
        ("Its fix", previous.fix.as_ref().map(|fix| &fix.text)),
        ("Outcome then", previous.outcome.as_ref()),
        ("Open follow-ups", follow_ups.as_ref()),
    ];
    html! {
        (draw_link(&previous.slug, &title))
        @for (label, text) in facts {
            @if let Some(text) = text { " " span { b { (label) ":" } " " (text) } }
        }
    }
}

fn draw_nearby(other: &Nearby) -> Html {
    let gap = format_duration(Micros::from_secs(other.offset_secs.abs()).0);
    let time = match other.offset_secs {
        0 => "at the same time".to_owned(),
        ..0 => format!("{gap} earlier"),
        1.. => format!("{gap} later"),
    };
    let start = if other.has_alert { "its alert fired" } else { "its impact began" };
    html! {
        li {
            div {
                (draw_link(&other.slug, &other.title))
                p class="meta" { "It is open, and " (start) " " (time) "." }
            }
            @if other.can_merge {
                a class="button" href=(dialog_url("merge-incident", &[("other", &other.slug.0)]))
                    aria-label={ "Merge " (other.title) } { "Merge" }
            }
        }
    }
}

fn draw_link(slug: &Slug, title: &str) -> Html {
    html! { a href={ "/i/" (slug) } { (title) } }
}
