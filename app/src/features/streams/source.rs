//! The health, queue and limits of a source.

use crate::format::millis;
use crate::ui::icon::Icon;
use crate::ui::item::details::Properties;
use crate::ui::status::{Tone, status};
use api::records::{Health, SourceCard};
use leptos::prelude::*;

pub(super) fn render_health(source: &SourceCard) -> AnyView {
    match &source.health {
        _ if source.recording => status(Tone::Neutral, Icon::Play, "Recorded demo data"),
        Health::Unknown => status(Tone::Neutral, Icon::None, "Not checked yet"),
        Health::Fails { .. } => status(Tone::Danger, Icon::Stop, "Unavailable"),
        Health::Answers { skew_millis: Some(skew), .. } if skew.unsigned_abs() >= 1_000 => {
            let direction = if *skew > 0 { "ahead" } else { "behind" };
            let text = format!("Connected, clock {} s {direction}", skew.unsigned_abs() / 1_000);
            status(Tone::Warning, Icon::Warn, &text)
        }
        Health::Answers { .. } => status(Tone::Success, Icon::Ok, "Connected"),
    }
}

#[component]
pub fn SourceDetails(#[prop(into)] source: Signal<SourceCard>) -> impl IntoView {
    move || {
        let source = source.get();
        let mut list = Properties::default();
        list.add_view("Status", render_health(&source));
        match &source.health {
            Health::Unknown => {}
            Health::Answers { millis: took, at, .. } => {
                list.add("Last check", format!("{} UTC ({})", at.day_time(), millis(*took)));
            }
            Health::Fails { reason, since } => {
                list.add("Error", format!("{}. {}", reason.what, reason.todo));
                list.add_time("Since", *since);
            }
        }
        let waiting = source.line.iter().filter(|run| run.place > 0).count();
        let running = source.line.iter().filter(|run| run.place == 0 && !run.unsaved).count();
        list.add("Queue", format!("{running} running, {waiting} waiting"));
        list.add("Version", source.build.unwrap_or_default());
        list.add("Index", source.index);
        for (name, value) in source.policy {
            list.add(&name, value);
        }
        list.render()
    }
}
