//! The health, queue and limits of a source.

use crate::format::millis;
use crate::ui::icon::Icon;
use crate::ui::item::details::Properties;
use crate::ui::status::{Tone, status};
use leptos::prelude::*;
use service_types::records::{Health, SourceDescription};

pub(super) fn render_health(source: &SourceDescription) -> AnyView {
    match &source.health {
        _ if source.recording => status(Tone::Neutral, Icon::Play, "Recorded demo data"),
        Health::Fails { .. } => status(Tone::Danger, Icon::Stop, "Unavailable"),
        _ if source.simulated => status(Tone::Neutral, Icon::Play, "Simulated data"),
        Health::Unknown => status(Tone::Neutral, Icon::None, "Not checked yet"),
        Health::Answers { skew_millis: Some(skew), .. } if skew.unsigned_abs() >= 1_000 => {
            let direction = if *skew > 0 { "ahead" } else { "behind" };
            let text = format!("Connected, clock {} s {direction}", skew.unsigned_abs() / 1_000);
            status(Tone::Warning, Icon::Warn, &text)
        }
        Health::Answers { .. } => status(Tone::Success, Icon::Ok, "Connected"),
    }
}

/// The languages that the source's server does not accept; may be empty.
pub(crate) fn name_unsupported(source: &SourceDescription) -> String {
    let labels = source.list_unsupported().iter().map(|language| language.label.as_str());
    labels.collect::<Vec<_>>().join(", ")
}

#[component]
pub(crate) fn SourceDetails(#[prop(into)] source: Signal<SourceDescription>) -> impl IntoView {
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
        let waiting = source.queue.iter().filter(|run| run.place > 0).count();
        let running = source.queue.iter().filter(|run| run.place == 0 && !run.unsaved).count();
        list.add("Queue", format!("{running} running, {waiting} waiting"));
        let unsupported = name_unsupported(&source);
        list.add("Activity", source.activity.unwrap_or_default());
        list.add("Version", source.build.unwrap_or_default());
        list.add("Unsupported", unsupported);
        list.add("Index", source.index);
        list.add("Notes", source.notes.unwrap_or_default());
        for (name, value) in source.limits {
            list.add(&name, value);
        }
        list.render()
    }
}
