//! The card that lists the partitions by leader, at the chosen time.

use super::fetch::Fetch;
use super::screen::Screen;
use crate::features::analyses::controls::{choice_field, select_part, text_field};
use crate::live::live_view;
use crate::ui::count::grouped;
use crate::ui::field::hidden;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::reactive::{For, Show};
use crate::ui::refocus::focus_by_id;
use evidence::display::{format_count, format_rounded};
use leptos::prelude::*;
use service_types::placement::{LeaderRow, PartitionRow};

/// This many leaders fit on a screen together with the first one's partitions.
const MAX_UNFOLDED_LEADERS: usize = 12;
/// Stands for a figure that is unknown, which must not look like 0.
const NO_VALUE: &str = "no value";

/// The columns after the leader and the partition.
#[derive(Clone, Copy, PartialEq)]
enum Column {
    Moved,
    InSync,
    Writes,
    Lag,
}

impl Column {
    const ALL: [Self; 4] = [Self::Moved, Self::InSync, Self::Writes, Self::Lag];

    fn label(self) -> &'static str {
        match self {
            Self::Moved => "Moved",
            Self::InSync => "In sync",
            Self::Writes => "Writes",
            Self::Lag => "Lag",
        }
    }

    fn class(self) -> &'static str {
        if self == Self::Moved { "moved" } else { "number" }
    }

    /// `None` if the value is unknown.
    fn format(self, row: &PartitionRow) -> Option<String> {
        match self {
            Self::Moved => Some(row.moved.clone()),
            Self::InSync => Some(row.in_sync.clone()).filter(|text| !text.is_empty()),
            Self::Writes => row.writes.map(|rate| format!("{}/s", format_rounded(rate))),
            Self::Lag => row.lag.map(format_rounded),
        }
    }

    fn has_value(self, leader: &LeaderRow) -> bool {
        let is_filled = |row: &PartitionRow| self.format(row).is_some_and(|text| !text.is_empty());
        is_filled(&sum_up(leader)) || leader.rows.iter().any(is_filled)
    }
}

/// A leader's sums in the form of a partition's row.
fn sum_up(leader: &LeaderRow) -> PartitionRow {
    let count = leader.partitions.map(|count| format_count(grouped(count), "partition"));
    PartitionRow {
        name: count.unwrap_or_else(|| "unknown".to_owned()),
        moved: leader.moved.clone(),
        in_sync: String::new(),
        writes: leader.writes,
        lag: leader.lag,
    }
}

/// `leader` is given if the row has its sums.
fn render_cells(row: &PartitionRow, columns: &[Column], leader: Option<&LeaderRow>) -> AnyView {
    let cell = |column: &Column| {
        let (class, text) = match (column, column.format(row)) {
            (Column::InSync, _) if leader.is_some() => ("number", String::new()),
            (_, None) => ("number meta", NO_VALUE.to_owned()),
            (Column::Lag, Some(text)) if leader.is_some_and(|leader| leader.holds_lag) => {
                ("number holds-lag", text)
            }
            (_, Some(text)) => (column.class(), text),
        };
        view! { <td class=class>{(!text.is_empty()).then_some(text)}</td> }
    };
    view! { <td class="partition">{row.name.clone()}</td> {columns.iter().map(cell).collect_view()} }
        .into_any()
}

#[derive(Clone, Copy)]
struct Table {
    screen: Screen,
    fetch: Fetch,
    leaders: Signal<Vec<LeaderRow>>,
    columns: Memo<Vec<Column>>,
    /// Whether single partitions have been fetched.
    has_partitions: Signal<bool>,
}

pub(super) fn render(screen: Screen, fetch: Fetch) -> AnyView {
    let leaders = screen.select(|counts| {
        counts.table.as_ref().map(|table| table.leaders.clone()).unwrap_or_default()
    });
    let columns = Memo::new(move |_| {
        let has_value =
            |column: &Column| leaders.read().iter().any(|leader| column.has_value(leader));
        Column::ALL.into_iter().filter(has_value).collect()
    });
    let has_partitions =
        screen.select(|counts| counts.table.as_ref().is_some_and(|table| !table.has_only_counts));
    let table = Table { screen, fetch, leaders, columns, has_partitions };
    let wants_fetch = screen.select(|counts| counts.wants_fetch);
    // A time that cannot be read leaves no counts, and this card has the field to correct it in.
    let is_shown = move || screen.has_counts.get() || !screen.read_param("then").is_empty();
    view! {
        <Show when=is_shown>
            <section class="card" aria-label="Partitions by leader">
                {render_header(screen)}
                <Show when=move || !leaders.read().is_empty()>{table.render()}</Show>
                <Show when=move || screen.has_counts.get() && !has_partitions.get()>
                    <div class="card-footer">
                        <span class="meta grow">"Single partitions, their writes and their lag come from kafka_exporter, and have not been read."</span>
                        <Show when=move || wants_fetch.get()>{fetch.offer()}</Show>
                    </div>
                </Show>
            </section>
        </Show>
    }
    .into_any()
}

impl Table {
    /// Rows are kept while their figures change, so that their buttons keep the focus.
    fn render(self) -> AnyView {
        let is_unfolded = RwSignal::new(false);
        let ids = Memo::new(move |_| {
            let limit = if is_unfolded.get() { usize::MAX } else { MAX_UNFOLDED_LEADERS };
            let (leaders, opened) = (self.leaders.read(), self.screen.read_param("leader"));
            let shown =
                leaders.iter().enumerate().filter(|(rank, row)| *rank < limit || row.id == opened);
            shown.map(|(_, row)| row.id.clone()).collect::<Vec<_>>()
        });
        let heading =
            |column: Column| view! { <th scope="col" class=column.class()>{column.label()}</th> };
        let fold_label = move || match self.leaders.read().len() {
            _ if is_unfolded.get() => "Show fewer leaders".to_owned(),
            count => format!("Show all {count} leaders"),
        };
        view! {
            <table class="table partitions">
                <thead>
                    <tr>
                        <th scope="col" class="leader">"Leader"</th>
                        <th scope="col" class="partition">"Partition"</th>
                        {move || self.columns.get().into_iter().map(heading).collect_view()}
                    </tr>
                </thead>
                <For each=move || ids.get() key=Clone::clone children=move |id| self.render_leader(id)/>
            </table>
            <Show when=move || { self.leaders.read().len() > MAX_UNFOLDED_LEADERS }>
                <div class="card-footer">
                    <button type="button" class="button" on:click=move |_| is_unfolded.update(|is_on| *is_on = !*is_on)>
                        {fold_label}
                    </button>
                </div>
            </Show>
        }
        .into_any()
    }

    fn render_leader(self, id: String) -> AnyView {
        let Self { screen, leaders, columns, .. } = self;
        let id = StoredValue::new(id);
        let leader = Memo::new(move |_| {
            leaders
                .read()
                .iter()
                .find(|row| row.id == *id.read_value())
                .cloned()
                .unwrap_or_default()
        });
        let is_expandable = Memo::new(move |_| {
            self.has_partitions.get()
                && leader.with(|row| !row.rows.is_empty() || count_hidden(row) > 0)
        });
        let toggled = RwSignal::new(None);
        let is_open = Memo::new(move |_| {
            let is_first = leaders.read().first().is_some_and(|row| row.id == *id.read_value());
            let is_named = screen.read_param("leader") == *id.read_value();
            is_expandable.get() && toggled.get().unwrap_or(is_first || is_named)
        });
        let name = move || leader.read().name.clone();
        let partitions = move || {
            let render = |row: &PartitionRow| {
                view! { <tr><td class="leader"></td>{render_cells(row, &columns.read(), None)}</tr> }
            };
            is_open.get().then(|| leader.read().rows.iter().map(render).collect_view())
        };
        view! {
            <tbody>
                <tr class="sums">
                    <th scope="rowgroup" class="leader">
                        <Show when=move || is_expandable.get() fallback=move || name>
                            <button
                                type="button"
                                id=format!("leader-{}", id.get_value())
                                aria-expanded=move || is_open.get().to_string()
                                on:click=move |_| toggled.set(Some(!is_open.get()))
                            >
                                {icon(Icon::Right)} {name}
                            </button>
                        </Show>
                    </th>
                    {move || leader.with(|row| render_cells(&sum_up(row), &columns.read(), Some(row)))}
                </tr>
                {partitions}
                <Show when=move || { is_open.get() && count_hidden(&leader.read()) > 0 }>
                    {self.render_rest(id, leader)}
                </Show>
            </tbody>
        }
        .into_any()
    }

    /// Leads to a leader's other partitions, or offers to fetch them once the URL names that leader.
    fn render_rest(self, id: StoredValue<String>, leader: Memo<LeaderRow>) -> AnyView {
        let Self { screen, fetch, columns, .. } = self;
        let is_linked =
            move || screen.read_param("leader") != *id.read_value() || leader.read().folded > 0;
        let text = move || format!("{} more", grouped(count_hidden(&leader.read())));
        let is_full = Memo::new(move |_| leader.read().rows.len() >= LeaderRow::MAX_ROWS);
        let offer = move || {
            let reason = if is_full.get() { ", too many to list" } else { ", not fetched" };
            view! { <span class="meta">{text} {reason}</span> {(!is_full.get()).then(|| fetch.offer())} }
        };
        // The link is about to go away.
        let keep_focus = move |_| focus_by_id(&format!("leader-{}", id.get_value()));
        let url = move || screen.link(&[("leader", &id.read_value())]);
        view! {
            <tr>
                <td class="leader"></td>
                <td class="partition" colspan=move || columns.read().len() + 1>
                    <div class="cluster">
                        <Show when=is_linked fallback=offer>
                            <a href=url data-noscroll="" on:click=keep_focus>{text}</a>
                        </Show>
                    </div>
                </td>
            </tr>
        }
        .into_any()
    }
}

fn count_hidden(leader: &LeaderRow) -> u64 {
    leader.folded.saturating_add(leader.unfetched)
}

fn render_header(screen: Screen) -> AnyView {
    let times = Memo::new(move |_| {
        let is_compared = ["then", "with"].iter().any(|name| !screen.read_param(name).is_empty());
        let relation = if is_compared { "compared with" } else { "with the moves since" };
        let counts = screen.counts.read();
        let table = counts.as_ref()?.table.as_ref()?;
        let at = table.at.day_time();
        Some(match table.since {
            _ if table.leaders.is_empty() => format!("There is no sample at {at} UTC."),
            Some(since) => format!("At {at} UTC, {relation} {}.", since.clock_on(table.at)),
            None => format!("At {at} UTC."),
        })
    });
    let has_lanes = screen.select(|counts| !counts.times.is_empty() && !counts.chart.is_empty());
    let file = screen.select(|counts| counts.table.as_ref().map(|_| counts.file.clone()));
    let is_earlier = move || screen.is_live() && !screen.read_param("minute").is_empty();
    let now = move || screen.link(&[("minute", ""), ("moment", "")]);
    let csv =
        move || Some(view! { <a href=screen.page.path(&file.get()?) rel="external">"CSV"</a> });
    view! {
        <header class="card-header">
            <h2>"Partitions by leader"</h2>
            <span class="meta">
                {times}
                <span class="needs-script" hidden=move || !has_lanes.get()>" Click the chart for another time."</span>
            </span>
            <div class="cluster push table-commands">
                <Show when=is_earlier><a href=now data-noscroll="">"Back to now"</a></Show>
                {render_comparison(screen)}
                {csv}
            </div>
        </header>
    }
    .into_any()
}

/// Compares with another time or, if there are several imports, one of them with another.
fn render_comparison(screen: Screen) -> AnyView {
    let stored = screen.stored;
    let imported = live_view(Vec::new(), |incident| {
        let ids = incident.state.evidence.keys().copied();
        Some(ids.filter(|id| incident.state.find_run(*id).is_none()).collect())
    });
    let imports = select_part(stored, move |stored| {
        let page = &stored.dashboard.page;
        let mut imports = page.readings.clone();
        imports.retain(|reading| imported.read().contains(&reading.id));
        let shows_one = imports.iter().any(|import| import.id.to_string() == page.ask.of);
        if shows_one && screen.has_stored_counts.get() { imports } else { Vec::new() }
    });
    let has_imports = Memo::new(move |_| imports.read().len() > 1);
    let fields = move || {
        let param = |name: &'static str| Signal::derive(move || screen.read_param(name));
        if !has_imports.get() {
            return text_field("then", "Compare with", param("then"), "Time (UTC)");
        }
        let shown = select_part(stored, |stored| stored.dashboard.page.ask.of.clone());
        let with = choice_field("with", "Compare with", imports, param("with"), Some("None"));
        (choice_field("of", "Import", imports, shown, None), with).into_any()
    };
    let kept = move || {
        // Each import has a time of its own.
        let replaced: &[&str] =
            if has_imports.get() { &["of", "with", "then", "minute"] } else { &["then"] };
        let mut params = screen.params.get().0;
        params.retain(|name, _| !replaced.contains(&name.as_str()));
        params.extend(screen.read_past_time().map(|at| ("at".to_owned(), at.rfc3339())));
        params.iter().map(|(name, value)| hidden(name, value)).collect_view()
    };
    view! {
        <form method="get" class="cluster">
            {kept} {fields} <button type="submit" class="button">"Compare"</button>
        </form>
    }
    .into_any()
}
