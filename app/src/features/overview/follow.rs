//! Keeps the time axis and the leads current. The server draws them.

use crate::api::room::load_room;
use crate::features::charts::refresh::{PRESENT_INTERVAL, keep_current, poll};
use crate::live::Live;
use crate::markup::fragments::Room;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use leptos::prelude::*;
use std::time::Duration;

/// A running first look is polled, because no event arrives if its server dies.
const FIRST_LOOK_INTERVAL: Duration = Duration::from_secs(1);

/// `initial` shows the incident at `seq`. The signal is set after every answer of the server. With an
/// `interval`, the page asks that often even if no source is read.
pub(crate) fn follow_room(
    page: PageContext,
    initial: Room,
    seq: u64,
    interval: Option<Duration>,
) -> RwSignal<Room> {
    let loaded = RwSignal::new(initial);
    let live = use_context::<Live>().unwrap_or_default();
    let is_stale = keep_current(loaded, seq, move |at| load_room(page.slug(), at));
    // The leads, their dismissals and the status of the first look are fields of the incident.
    let inputs = Memo::new(move |_| {
        let field_seq = live.with_displayed(|incident| {
            incident?.state.field_writes.of_incident().map(|write| write.stamp.seq).max()
        });
        let header = page.header.read();
        let status = (header.state, header.closed.is_some(), live.past.at.get(), page.can_write());
        let watched =
            header.watch.as_ref().and_then(|watch| Some(watch.last.as_ref()?.executed_at));
        (header.onset, status, watched, field_seq.filter(|latest| *latest > seq))
    });
    effect(move |previous: Option<()>| {
        inputs.with(|_| ());
        if previous.is_some() {
            is_stale.set(true);
        }
    });
    let choose_interval = move |_: Option<&_>| match &*loaded.read() {
        room if room.is_running || room.scope.is_pending => Some(FIRST_LOOK_INTERVAL),
        room if room.current_until.is_some() || room.follows_kafka => {
            interval.or(Some(PRESENT_INTERVAL))
        }
        _ => interval,
    };
    poll(is_stale, Memo::new(choose_interval));
    loaded
}

/// One part of the room, which is drawn again only if it has changed.
pub(super) fn select(room: RwSignal<Room>, part: fn(&Room) -> &str) -> Memo<String> {
    Memo::new(move |_| part(&room.read()).to_owned())
}

pub(super) fn check(room: RwSignal<Room>, holds: fn(&Room) -> bool) -> Memo<bool> {
    Memo::new(move |_| holds(&room.read()))
}
