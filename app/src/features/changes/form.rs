//! Chooses the two windows, and starts or requests a comparison within the incident's scope.

use super::page::Leads;
use crate::api::changes::{FindChanges, ScanStream};
use crate::features::charts::time_range::time_field;
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::query_fields::Fields;
use crate::ui::reactive::{Show, effect};
use crate::ui::submission::Submission;
use evidence::time::{Micros, Window, parse_timestamp};
use leptos::html;
use leptos::prelude::*;
use service_types::changes::{INCIDENT_SCOPE, SCOPE_OPTION, Windows};

const CUSTOM: &str = "custom";
const DAY_SECS: i64 = 86_400;
const BASELINES: [(&str, &str); 4] = [
    ("", "Before the incident"),
    ("yesterday", "Same time yesterday"),
    ("last_week", "Same time last week"),
    (CUSTOM, "Custom range"),
];
const WINDOWS: [(&str, &str); 3] =
    [("", "From the start of impact"), ("recent", "Last 15 minutes"), (CUSTOM, "Custom range")];

/// How the viewer can get a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Access {
    Run,
    /// The viewer works in a team and has no stream, and the comparison takes the free ones.
    Take,
    Ask,
}

impl Access {
    pub fn find(leads: Leads) -> Option<Self> {
        let shared = leads.shared.read();
        let header = leads.page.header.read();
        if shared.streams.is_empty() || !leads.page.can_write() {
            return None;
        }
        let me = &header.me;
        let mut scanned = shared.streams.iter().filter(|stream| shared.is_scanned_by(me, stream));
        Some(match scanned.next() {
            None => Self::Ask,
            Some(stream) if stream.has_owner || me.coordinates || leads.page.is_alone() => {
                Self::Run
            }
            Some(_) => Self::Take,
        })
    }

    /// The value of the field `how`, and the text of the button.
    fn describe(self) -> (&'static str, &'static str) {
        match self {
            Self::Run => ("", "Compare"),
            Self::Take => ("", "Take the free streams and compare"),
            Self::Ask => ("ask", "Ask for a comparison"),
        }
    }
}

/// A preset, and the times that count if it is [`CUSTOM`].
#[derive(Clone, Copy, Default)]
pub(super) struct Range {
    preset: RwSignal<String>,
    from: RwSignal<String>,
    to: RwSignal<String>,
}

impl Range {
    pub fn select(self, window: Window) {
        self.put(CUSTOM, Some(window));
    }

    fn put(self, preset: &str, window: Option<Window>) {
        let Fields { from, to, .. } = window.map(Fields::of_window).unwrap_or_default();
        self.preset.set(preset.to_owned());
        self.from.set(from);
        self.to.set(to);
    }

    /// `default` is what the empty preset stands for. The day is shown unless it is that of `day`.
    fn describe(self, presets: &[(&str, &str)], default: Option<Window>, day: Micros) -> String {
        let preset = self.preset.get();
        let (from, to) = (self.from.get(), self.to.get());
        let parse = |text: &str| parse_timestamp(text, day).ok().filter(|_| text.ends_with('Z'));
        let window = match preset.as_str() {
            CUSTOM => parse(&from).zip(parse(&to)).map(|(start, end)| Window { start, end }),
            "" => default,
            _ => None,
        };
        match window {
            Some(Window { start, end }) if start.day() == day.day() && end.day() == day.day() => {
                format!("{}–{}", start.clock(), end.clock())
            }
            Some(Window { start, end }) => format!("{} – {}", start.short(), end.short()),
            None if preset == CUSTOM => format!("{from} – {to}"),
            None => {
                let chosen = presets.iter().find(|(value, _)| *value == preset);
                chosen.map_or("", |(_, text)| text).to_owned()
            }
        }
    }
}

#[derive(Clone, Copy, Default)]
pub(super) struct Settings {
    pub baseline: Range,
    pub incident: Range,
}

impl Settings {
    /// Shows what the viewer was asked for, or else the settings of the displayed scan.
    pub fn new(leads: Leads) -> Self {
        let settings = Self::default();
        let shown = Memo::new(move |_| {
            let header = leads.page.header.read();
            let shared = leads.shared.read();
            let mut own =
                shared.streams.iter().filter(|stream| header.me.asks.contains(&stream.key));
            let requested = own.find_map(|stream| stream.request?.1);
            (leads.axis.get().map(|axis| axis.windows), requested)
        });
        let apply = move || {
            let (scanned, requested) = shown.get();
            let defaults = leads.view.read_untracked().default_windows;
            let windows = scanned.or(defaults);
            settings
                .baseline
                .put(name_baseline(windows, defaults), windows.map(|windows| windows.baseline));
            let incident = requested.or(windows.map(|windows| windows.incident));
            let is_default = incident == defaults.map(|windows| windows.incident);
            settings.incident.put(if is_default { "" } else { CUSTOM }, incident);
        };
        untrack(apply);
        effect(
            move |previous: Option<()>| {
                if previous.is_some() { apply() } else { shown.with(|_| ()) }
            },
        );
        settings
    }
}

/// The preset that gives this baseline.
fn name_baseline(windows: Option<Windows>, defaults: Option<Windows>) -> &'static str {
    let Some(Windows { baseline, incident }) = windows else { return "" };
    let is_earlier_by = |days: i64| {
        [(baseline.start, incident.start), (baseline.end, incident.end)]
            .into_iter()
            .all(|(then, now)| then.plus_secs(days * DAY_SECS) == now)
    };
    if is_earlier_by(1) {
        "yesterday"
    } else if is_earlier_by(7) {
        "last_week"
    } else if windows == defaults {
        ""
    } else {
        CUSTOM
    }
}

pub(super) fn render_form(leads: Leads, settings: Settings) -> AnyView {
    let access = Memo::new(move |_| Access::find(leads));
    let action = Submission::to::<FindChanges>();
    let texts = move || access.get().map_or(("", ""), Access::describe);
    let is_requested = move || {
        let shared = leads.shared.read();
        access.get() == Some(Access::Ask)
            && shared.streams.iter().all(|stream| stream.request.is_some())
    };
    let defaults = move || leads.view.read().default_windows;
    let day = move || {
        let windows = leads.axis.get().map(|axis| axis.windows).or(defaults());
        windows.map(|windows| windows.incident.start).unwrap_or_default()
    };
    let baseline = Signal::derive(move || {
        let default = defaults().filter(|_| settings.incident.preset.read().is_empty());
        settings.baseline.describe(&BASELINES, default.map(|windows| windows.baseline), day())
    });
    let incident = Signal::derive(move || {
        settings.incident.describe(&WINDOWS, defaults().map(|windows| windows.incident), day())
    });
    // With a known onset and no scan yet, there is nothing to choose first.
    let button = NodeRef::<html::Button>::new();
    effect(move |was_tried: Option<bool>| {
        let Some(button) = button.get().filter(|_| was_tried != Some(true)) else {
            return was_tried == Some(true);
        };
        let should_start = untrack(|| {
            let page = leads.page;
            let shared = leads.shared.read();
            let me = page.header.read().me.clone();
            let is_scanned = |stream: &ScanStream| shared.is_scanned_by(&me, stream);
            let is_live = page.sources.read().iter().all(|source| !source.recording);
            let is_new = leads.axis.read().is_none() && shared.pending_queries.is_empty();
            is_live
                && is_new
                && !shared.is_first_look_running
                && page.header.read().onset.is_some()
                && access.get() == Some(Access::Run)
                // Opening the page must not take a stream.
                && shared.streams.iter().all(|stream| stream.has_owner || !is_scanned(stream))
        });
        if should_start {
            request_animation_frame(move || button.click());
        }
        true
    });
    let read_only = move || {
        let text = format!("Baseline {}, incident {}", baseline.get(), incident.get());
        leads.axis.read().is_some().then(|| view! { <span class="meta push">{text}</span> })
    };
    view! {
        <Show when=move || access.read().is_some() fallback=read_only>
            <CommandForm action name="find-changes" label="Comparison" class="pickers push" answers_here=true>
                <input type="hidden" name="how" value=move || texts().0/>
                {hidden(SCOPE_OPTION, INCIDENT_SCOPE)}
                {render_range("Baseline", baseline, settings.baseline, &BASELINES, ["baseline", "healthy_from", "healthy_to"])}
                {render_range("Incident", incident, settings.incident, &WINDOWS, ["window", "from", "to"])}
                <button class="button primary" disabled=is_requested node_ref=button>{move || texts().1}</button>
            </CommandForm>
        </Show>
    }
    .into_any()
}

fn render_picker(label: &'static str, summary: Signal<String>, fields: AnyView) -> AnyView {
    let class = format!("menu-anchor {}-picker", label.to_lowercase());
    view! {
        <details class=class aria-label=label>
            <summary class="button">
                <span class="meta">{label}</span> " " <span class="truncate">{summary}</span>
                {icon(Icon::Down)}
            </summary>
            <div class="menu">{fields}</div>
        </details>
    }
    .into_any()
}

/// `names` are the fields for the preset, the start and the end.
fn render_range(
    label: &'static str,
    summary: Signal<String>,
    range: Range,
    presets: &'static [(&'static str, &'static str)],
    [name, from, to]: [&'static str; 3],
) -> AnyView {
    let choices = presets.iter().map(|&(value, text)| {
        let is_chosen = move || *range.preset.read() == value;
        let choose = move |_| range.preset.set(value.to_owned());
        view! {
            <label class="choice">
                <input type="radio" name=name value=value checked=is_chosen prop:checked=is_chosen on:change=choose/>
                {text}
            </label>
        }
    });
    let fields = view! {
        <div role="radiogroup" aria-label=label>{choices.collect_view()}</div>
        <div class="custom stack tight">
            {time_field("From", from, range.from)} {time_field("To", to, range.to)}
            <span class="meta">"UTC, or relative such as now-3h"</span>
        </div>
    };
    render_picker(label, summary, fields.into_any())
}
