//! Draws the other incidents that the overview lists.

use crate::markup::fragments::RelatedScreen;
use crate::ui::dialog::dialog_url;
use api::related::{Link, LinkKind, Nearby, PreviousIncident, Relatives};
use evidence::display::{format_count, format_duration};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::text::escape_html;

pub(crate) fn draw(relatives: &Relatives) -> RelatedScreen {
    let mut list = draw_nearest(&relatives.nearby, relatives.unlisted);
    let mut notice = String::new();
    for Link { slug, title, kind, .. } in &relatives.links {
        let link = draw_link(slug, title);
        let remark = match kind {
            LinkKind::MergedInto => {
                notice = format!("This incident was merged into {link}, where the work goes on.");
                continue;
            }
            LinkKind::MergedFrom => "It was merged into this incident.",
            LinkKind::AlertMovedTo => "An alert was moved there from this incident.",
            LinkKind::AlertMovedFrom => "This incident's alert was moved from there.",
        };
        list += &format!("<li><div>{link}<p class=\"meta\">{remark}</p></div></li>");
    }
    list.extend((relatives.outside_count > 0).then(|| draw_outside(relatives)));
    let previous = relatives.previous.as_ref().map(draw_previous).unwrap_or_default();
    RelatedScreen { notice, list, previous, may_change: relatives.may_change }
}

fn draw_nearest(listed: &[Nearby], unlisted: usize) -> String {
    let mut items: String = listed.iter().map(draw_nearby).collect();
    if unlisted > 0 {
        items +=
            &format!("<li><a href=\"/\">{unlisted} more began at about the same time</a></li>");
    }
    items
}

fn draw_outside(Relatives { outside, outside_count, .. }: &Relatives) -> String {
    format!(
        "<li><details><summary>{} outside the scope</summary><ul>{}</ul></details></li>",
        format_count(*outside_count, "incident"),
        draw_nearest(outside, outside_count.saturating_sub(outside.len()))
    )
}

fn draw_previous(previous: &PreviousIncident) -> String {
    let privacy = if previous.is_private { " (private)" } else { "" };
    let title = format!("Previous incident{privacy}: {}, {}", previous.title, previous.fired.day());
    let follow_ups = (previous.open_follow_ups > 0).then(|| previous.open_follow_ups.to_string());
    let facts = [
        ("Its cause", previous.cause.as_ref()),
        ("Its fix", previous.fix.as_ref().map(|fix| &fix.text)),
        ("Outcome then", previous.outcome.as_ref()),
        ("Open follow-ups", follow_ups.as_ref()),
    ];
    let mut html = draw_link(&previous.slug, &title);
    for (label, text) in facts {
        html.extend(
            text.map(|text| format!(" <span><b>{label}:</b> {}</span>", escape_html(text))),
        );
    }
    html
}

fn draw_nearby(other: &Nearby) -> String {
    let gap = format_duration(Micros::from_secs(other.offset_secs.abs()).0);
    let time = match other.offset_secs {
        0 => "at the same time".to_owned(),
        ..0 => format!("{gap} earlier"),
        1.. => format!("{gap} later"),
    };
    let mut button = String::new();
    if other.can_merge {
        button = format!(
            "<a class=\"button\" href=\"{}\" aria-label=\"Merge {}\">Merge</a>",
            escape_html(&dialog_url("merge-incident", &[("other", &other.slug.0)])),
            escape_html(&other.title),
        );
    }
    let start = if other.has_alert { "its alert fired" } else { "its impact began" };
    let link = draw_link(&other.slug, &other.title);
    format!(
        "<li><div>{link}<p class=\"meta\">It is open, and {start} {time}.</p></div>{button}</li>"
    )
}

fn draw_link(slug: &Slug, title: &str) -> String {
    format!("<a href=\"/i/{}\">{}</a>", escape_html(&slug.0), escape_html(title))
}
