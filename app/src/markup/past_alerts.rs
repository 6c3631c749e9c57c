//! Draws the list of past alerts on the server, which keeps its code out of the browser's download.

use crate::format::{hour_and_minute, span};
use crate::markup::fragments::AlertList;
use crate::markup::html::{Html, html};
use evidence::display::format_count;
use evidence::time::Micros;
use service_types::alerts::{AlertEpisode, AlertPattern, AlertRow, AlertSource, PastAlerts};

/// About one screen. The older rows are folded.
const FIRST_ROWS: usize = 10;
const LISTED_SECS: i64 = 14 * 86_400;
const HEADINGS: [&str; 4] = ["Alert", "Last fired (UTC)", "Lasted", "Times fired"];
const NO_SOURCE: &str =
    "Alerts are listed from a live Prometheus, and there is none that you may query.";

pub(crate) fn draw_alert_list(list: &PastAlerts) -> AlertList {
    let reading: Vec<&AlertSource> =
        list.sources.iter().filter(|source| source.is_reading).collect();
    let read_secs = reading.iter().map(|source| source.covered.secs()).min();
    AlertList {
        is_reading: !reading.is_empty(),
        status: write_status(list, &reading),
        progress: read_secs.map(draw_progress).unwrap_or_default(),
        notes: draw_notes(list),
        rows: draw_rows(list),
    }
}

fn write_status(list: &PastAlerts, reading: &[&AlertSource]) -> String {
    let name = |sources: &[&AlertSource]| {
        sources.iter().map(|source| source.name.as_str()).collect::<Vec<_>>().join(", ")
    };
    if !reading.is_empty() {
        return format!("Reading {}…", name(reading));
    }
    let read: Vec<&AlertSource> =
        list.sources.iter().filter(|source| source.covered.secs() > 0).collect();
    let oldest = read.iter().map(|source| source.covered.end).min();
    let describe = |at| format!("From {}, at {} UTC", name(&read), hour_and_minute(at));
    oldest.map(describe).unwrap_or_default()
}

fn draw_progress(read_secs: i64) -> Html {
    let label = "Share of the two weeks that has been read";
    html! { progress aria-label=(label) max=(LISTED_SECS) value=(read_secs) {} }
}

fn draw_notes(list: &PastAlerts) -> Html {
    let draw_note = |text: &str| html! { p class="meta" { (text) } };
    let mut markup = Html::default();
    for failure in list.sources.iter().filter_map(|source| source.failure.as_deref()) {
        markup +=
            html! { div class="notice warning" { span class="icon i-warn" {} p { (failure) } } };
    }
    markup.extend(list.sources.iter().flat_map(|source| &source.notes).map(|note| draw_note(note)));
    markup.extend(list.sources.is_empty().then(|| draw_note(NO_SOURCE)));
    if list.omitted_rows > 0 {
        let omitted = format_count(list.omitted_rows, "older row");
        markup += draw_note(&format!("The list leaves out {omitted}, which the filter can find."));
    }
    if list.filtered_out > 0 {
        let outcome = if list.rows.is_empty() { "No alert matches. " } else { "" };
        let hidden = format_count(list.filtered_out, "firing");
        markup += draw_note(&format!("{outcome}The filter hides {hidden}."));
    }
    markup
}

fn draw_rows(list: &PastAlerts) -> Html {
    let select =
        |pattern| list.rows.iter().filter(|row| row.pattern == pattern).collect::<Vec<_>>();
    let draw_list = |rows: &[&AlertRow]| {
        html! { ol { @for row in rows { (draw_row(list, row)) } } }
    };
    let mut first = select(AlertPattern::Occasional);
    let older = first.split_off(FIRST_ROWS.min(first.len()));
    let folds = [
        (older, "more", "that began earlier"),
        (select(AlertPattern::Flapping), "flapping", "fired often and briefly"),
        (select(AlertPattern::Constant), "always firing", "for the whole time listed"),
    ];
    html! {
        @if !first.is_empty() {
            div class="fired heading" aria-hidden="true" {
                @for heading in HEADINGS { span { (heading) } }
            }
            (draw_list(&first))
        }
        @for (rows, name, meaning) in folds.iter().filter(|(rows, ..)| !rows.is_empty()) {
            details class="fired-fold" {
                summary { b { (rows.len()) " " (name) } " " (meaning) }
                (draw_list(rows))
            }
        }
    }
}

fn draw_row(list: &PastAlerts, row: &AlertRow) -> Html {
    let Some((latest, earlier)) = row.episodes.split_first() else { return Html::default() };
    let tones = row.days.iter().enumerate().map(|(index, fired)| {
        let is_firing = latest.is_firing && index + 1 == row.days.len();
        fired.then_some(if is_firing { "danger" } else { "neutral" })
    });
    let times = html! {
        span class="times" {
            span { span class="sr-only" { "Fired " } (row.count) "×" }
            span class="days" aria-hidden="true" { @for tone in tones { i class=[tone] {} } }
        }
    };
    let blank = html! { span {} };
    html! {
        li {
            (draw_episode(list, row, latest, &times))
            @if !earlier.is_empty() {
                details class="fired-earlier" {
                    summary {
                        (format_count(earlier.len(), "earlier time"))
                        @if row.count > row.episodes.len() { " of " (row.count - 1) }
                    }
                    ol { @for one in earlier { li { (draw_episode(list, row, one, &blank)) } } }
                }
            }
        }
    }
}

/// `times` is the fourth column.
fn draw_episode(list: &PastAlerts, row: &AlertRow, episode: &AlertEpisode, times: &Html) -> Html {
    let AlertEpisode { name, subject, .. } = episode;
    let workload = row.workload.as_deref().filter(|_| row.episodes.first() == Some(episode));
    let heading = workload.unwrap_or(subject);
    let mut details: Vec<_> =
        workload.map(|_| format!("Last on {}", episode.subject)).into_iter().collect();
    details.extend((!episode.others.is_empty()).then(|| format!("With {}", episode.others)));
    details.extend((list.sources.len() > 1).then(|| format!("From {}", row.source)));
    let began = write_start(episode, list.now);
    html! {
        div class="fired" {
            div {
                h3 { (name) " " span { (heading) } }
                p class="meta" { (details.join(" · ")) }
            }
            @if row.pattern == AlertPattern::Constant {
                span { "Always" }
            } @else if episode.is_firing {
                span class="status danger" { span class="icon i-bell" {} "Firing now" }
            } @else {
                span { (began) }
            }
            span { span class="fired-label" { "Lasted " } (write_duration(episode)) }
            (times)
            @if let Some(choice) = &episode.choice {
                button type="submit" class="button" id=(name_button(choice)) name="alert"
                    value=(choice) aria-label={ "Investigate " (name) " " (subject) ", " (began) }
                    { "Investigate" }
            } @else {
                span class="meta" { "Start unknown" }
            }
        }
    }
}

/// The ID lets the focus stay on the button when the list is drawn again.
fn name_button(choice: &str) -> String {
    // The names of the entities keep `a<b` apart from `a>b`.
    let escaped = Html::from(choice.replace('"', "")).into_string();
    format!("alert{}", escaped.replace(|letter: char| !letter.is_alphanumeric(), "-"))
}

fn write_start(episode: &AlertEpisode, now: Micros) -> String {
    let start = episode.window.start;
    let is_today = start.day() == now.day();
    let time = if is_today { format!("Today {}", hour_and_minute(start)) } else { start.short() };
    match episode.choice {
        None => format!("{time} or earlier"),
        Some(_) if episode.is_rough => format!("{time}, roughly"),
        Some(_) => time,
    }
}

fn write_duration(episode: &AlertEpisode) -> String {
    let duration = span(episode.window.end.0 - episode.window.start.0);
    match episode.choice {
        _ if episode.is_rough => format!("about {duration}"),
        _ if episode.window.secs() <= 0 => "briefly".to_owned(),
        None => format!("{duration} or more"),
        Some(_) => duration,
    }
}
