//! Merges stacks into a flame graph, with the outermost frame at the top.

use super::details::render_panel;
use super::stacks::{describe_activity, render_activity};
use crate::format::count;
use leptos::prelude::*;
use service_types::thread_dumps::{Activity, StackRow, name_frame};

/// A frame in less than this fraction of the threads is too narrow to draw.
const MIN_SHARE: f64 = 0.004;

#[derive(Debug, PartialEq)]
struct Bar<'a> {
    frame: &'a str,
    depth: usize,
    /// The number of threads to its left.
    offset: usize,
    threads: usize,
    /// `None` if its threads differ.
    activity: Option<Activity>,
}

/// Outermost first.
fn list_functions(stack: &StackRow) -> impl Iterator<Item = &str> + Clone {
    stack.frames.iter().rev().map(|frame| name_frame(frame))
}

fn lay_out(mut stacks: Vec<&StackRow>) -> Vec<Bar<'_>> {
    stacks.sort_by(|a, b| list_functions(a).cmp(list_functions(b)));
    let (mut finished, mut open, mut offset) = (Vec::new(), Vec::<Bar<'_>>::new(), 0);
    for stack in stacks {
        let frames = list_functions(stack);
        let shared =
            open.iter().zip(frames.clone()).take_while(|(bar, frame)| bar.frame == *frame).count();
        finished.extend(open.drain(shared..));
        let activity = Some(stack.activity);
        open.extend(frames.enumerate().skip(shared).map(|(depth, frame)| Bar {
            frame,
            depth,
            offset,
            threads: 0,
            activity,
        }));
        for bar in &mut open {
            bar.threads += stack.count;
            bar.activity = bar.activity.filter(|own| *own == stack.activity);
        }
        offset += stack.count;
    }
    finished.extend(open);
    finished
}

pub(super) fn render_flame_graph(stacks: Memo<Vec<StackRow>>) -> AnyView {
    let includes_idle =
        RwSignal::new(stacks.read_untracked().iter().all(|it| it.activity == Activity::Idle));
    let graph = move || {
        let stacks = stacks.read();
        let is_shown = |it: &&StackRow| {
            !it.frames.is_empty() && (includes_idle.get() || it.activity != Activity::Idle)
        };
        render_bars(stacks.iter().filter(is_shown).collect())
    };
    let header = view! {
        {[Activity::Waiting, Activity::Running].map(render_activity)}
        <label class="choice push">
            <input type="checkbox" bind:checked=includes_idle/> "Include idle threads"
        </label>
    };
    render_panel(
        "Flame graph",
        Some(header.into_any()),
        view! { <div class="card-body">{graph}</div> }.into_any(),
    )
}

fn render_bars(stacks: Vec<&StackRow>) -> AnyView {
    let total: usize = stacks.iter().map(|stack| stack.count).sum();
    let share = |threads: usize| threads as f64 / total as f64;
    let mut bars = lay_out(stacks);
    bars.retain(|bar| share(bar.threads) >= MIN_SHARE);
    let rows = bars.iter().map(|bar| bar.depth + 1).max().unwrap_or(0);
    let bars = bars.into_iter().map(|bar| {
        let class =
            bar.activity.map_or("neutral", |activity| describe_activity(activity).0.class());
        let (left, width) = (100.0 * share(bar.offset), 100.0 * share(bar.threads));
        let style = format!("--depth:{};left:{left:.2}%;width:{width:.2}%", bar.depth);
        let title = format!("{}: {} of {total}", bar.frame, bar.threads);
        view! { <span class=class style=style title=title>{bar.frame.to_owned()}</span> }
    });
    let label = format!("The stacks listed above, merged: {}", count(total, "thread", "threads"));
    view! {
        <div class="flame-graph" role="img" aria-label=label style=format!("--rows:{rows}")>
            {bars.collect_view()}
        </div>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_merge_only_below_the_same_callers() {
        let stack = |count, frames: [&str; 3]| StackRow {
            activity: Activity::Running,
            count,
            names: Vec::new(),
            line: 1,
            title: String::new(),
            frames: frames.map(str::to_owned).into(),
        };
        let stacks = [stack(2, ["lock", "write", "run"]), stack(3, ["lock", "read", "run"])];
        let mut bars: Vec<_> = lay_out(stacks.iter().collect())
            .iter()
            .map(|it| (it.depth, it.offset, it.threads, it.frame))
            .collect();
        bars.sort_unstable();
        assert_eq!(
            bars,
            [
                (0, 0, 5, "run"),
                (1, 0, 3, "read"),
                (1, 3, 2, "write"),
                (2, 0, 3, "lock"),
                (2, 3, 2, "lock")
            ]
        );
    }
}
