//! Draws the list of past alerts on the server, which keeps its code out of the browser's download.

use crate::format::{hour_and_minute, span};
use crate::markup::fragments::AlertList;
use api::alerts::{AlertEpisode, AlertPattern, AlertRow, AlertSource, PastAlerts};
use evidence::display::format_count;
use evidence::time::Micros;
use ledger::text::escape_html;

/// About one screen. The older rows are folded.
const FIRST_ROWS: usize = 10;
const LISTED_SECS: i64 = 14 * 86_400;
const HEADINGS: &str = "<div class=\"fired heading\" aria-hidden=\"true\"><span>Alert</span>\
    <span>Last fired (UTC)</span><span>Lasted</span><span>Times fired</span></div>";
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
        Vec::from_iter(sources.iter().map(|source| source.name.as_str())).join(", ")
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

fn draw_progress(read_secs: i64) -> String {
    let label = "Share of the two weeks that has been read";
    format!(
        "<progress aria-label=\"{label}\" max=\"{LISTED_SECS}\" value=\"{read_secs}\"></progress>"
    )
}

fn draw_notes(list: &PastAlerts) -> String {
    let draw_note = |text: &str| format!("<p class=\"meta\">{}</p>", escape_html(text));
    let mut markup = String::new();
    for failure in list.sources.iter().filter_map(|source| source.failure.as_deref()) {
        markup += &format!(
            "<div class=\"notice warning\"><span class=\"icon i-warn\"></span><p>{}</p></div>",
            escape_html(failure)
        );
    }
    markup.extend(list.sources.iter().flat_map(|source| &source.notes).map(|note| draw_note(note)));
    markup.extend(list.sources.is_empty().then(|| draw_note(NO_SOURCE)));
    if list.omitted_rows > 0 {
        let omitted = format_count(list.omitted_rows, "older row");
        markup += &draw_note(&format!("The list leaves out {omitted}, which the filter can find."));
    }
    if list.filtered_out > 0 {
        let outcome = if list.rows.is_empty() { "No alert matches. " } else { "" };
        let hidden = format_count(list.filtered_out, "firing");
        markup += &draw_note(&format!("{outcome}The filter hides {hidden}."));
    }
    markup
}

fn draw_rows(list: &PastAlerts) -> String {
    let select = |pattern| Vec::from_iter(list.rows.iter().filter(|row| row.pattern == pattern));
    let draw_list = |rows: &[&AlertRow]| {
        format!("<ol>{}</ol>", String::from_iter(rows.iter().map(|row| draw_row(list, row))))
    };
    let mut first = select(AlertPattern::Occasional);
    let older = first.split_off(FIRST_ROWS.min(first.len()));
    let mut markup = String::new();
    markup.extend((!first.is_empty()).then(|| format!("{HEADINGS}{}", draw_list(&first))));
    let folds = [
        (older, "more", "that began earlier"),
        (select(AlertPattern::Flapping), "flapping", "fired often and briefly"),
        (select(AlertPattern::Constant), "always firing", "for the whole time listed"),
    ];
    for (rows, name, meaning) in folds.iter().filter(|(rows, ..)| !rows.is_empty()) {
        markup += &format!(
            "<details class=\"fired-fold\"><summary><b>{} {name}</b> {meaning}</summary>{}</details>",
            rows.len(),
            draw_list(rows)
        );
    }
    markup
}

fn draw_row(list: &PastAlerts, row: &AlertRow) -> String {
    let Some((latest, earlier)) = row.episodes.split_first() else { return String::new() };
    let mut days = String::new();
    for (index, fired) in row.days.iter().enumerate() {
        days += match fired {
            true if latest.is_firing && index + 1 == row.days.len() => "<i class=\"danger\"></i>",
            true => "<i class=\"neutral\"></i>",
            false => "<i></i>",
        };
    }
    let times = format!(
        "<span class=\"times\"><span><span class=\"sr-only\">Fired </span>{}×</span>\
         <span class=\"days\" aria-hidden=\"true\">{days}</span></span>",
        row.count
    );
    let mut markup = draw_episode(list, row, latest, &times);
    if !earlier.is_empty() {
        let mut summary = format_count(earlier.len(), "earlier time");
        summary.extend((row.count > row.episodes.len()).then(|| format!(" of {}", row.count - 1)));
        let draw = |one| format!("<li>{}</li>", draw_episode(list, row, one, "<span></span>"));
        markup += &format!(
            "<details class=\"fired-earlier\"><summary>{summary}</summary><ol>{}</ol></details>",
            String::from_iter(earlier.iter().map(draw))
        );
    }
    format!("<li>{markup}</li>")
}

/// `times` is the markup of the fourth column.
fn draw_episode(list: &PastAlerts, row: &AlertRow, episode: &AlertEpisode, times: &str) -> String {
    let (name, subject) = (escape_html(&episode.name), escape_html(&episode.subject));
    let workload = row.workload.as_deref().filter(|_| row.episodes.first() == Some(episode));
    let heading = escape_html(workload.unwrap_or(&episode.subject));
    let mut details = Vec::from_iter(workload.map(|_| format!("Last on {}", episode.subject)));
    details.extend((!episode.others.is_empty()).then(|| format!("With {}", episode.others)));
    details.extend((list.sources.len() > 1).then(|| format!("From {}", row.source)));
    let details = escape_html(&details.join(" · "));
    let began = write_start(episode, list.now);
    let when = match row.pattern {
        AlertPattern::Constant => "<span>Always</span>".to_owned(),
        _ if episode.is_firing => {
            "<span class=\"status danger\"><span class=\"icon i-bell\"></span>Firing now</span>"
                .to_owned()
        }
        _ => format!("<span>{began}</span>"),
    };
    let action = episode.choice.as_deref().map(escape_html).map(|choice| {
        // The ID lets the focus stay on the button when the list is drawn again.
        let id: String = choice.replace("&quot;", "").replace(|letter: char| !letter.is_alphanumeric(), "-");
        format!(
            "<button type=\"submit\" class=\"button\" id=\"alert{id}\" name=\"alert\" value=\"{choice}\" \
             aria-label=\"Investigate {name} {subject}, {began}\">Investigate</button>"
        )
    });
    let action = action.as_deref().unwrap_or("<span class=\"meta\">Start unknown</span>");
    format!(
        "<div class=\"fired\"><div><h3>{name} <span>{heading}</span></h3>\
         <p class=\"meta\">{details}</p></div>{when}\
         <span><span class=\"fired-label\">Lasted </span>{}</span>{times}{action}</div>",
        write_duration(episode)
    )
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
