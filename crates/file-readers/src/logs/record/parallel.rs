//! Lets a second thread use the entries of a file while the first reads on.
//!
//! Splitting a log and mining its patterns take about equally long, and each must see the entries in
//! order. So the work is divided between these two steps, and not between parts of the file.

use super::Entry;
use std::sync::mpsc::{channel, sync_channel};
use std::{io, mem, thread};

/// This is about a thousand entries, which take much longer than waking a thread.
const BATCH_BYTES: usize = 256 * 1024;
/// A few waiting batches even out the pace of the threads. More would only take memory.
const MAX_WAITING_BATCHES: usize = 4;

/// Runs `read`, and passes the entries that it gives to `visit`, in order and on another thread.
pub fn visit_in_parallel<T>(
    visit: &mut (dyn FnMut(&mut Entry) + Send),
    read: impl FnOnce(&mut dyn FnMut(Entry)) -> io::Result<T>,
) -> io::Result<T> {
    thread::scope(move |scope| {
        let (sender, batches) = sync_channel::<Vec<Entry>>(MAX_WAITING_BATCHES);
        // Freeing memory is much faster on the thread that has allocated it.
        let (returner, used) = channel::<Vec<Entry>>();
        // A send fails only if the other thread has finished or panicked. The scope passes a panic on.
        thread::Builder::new().spawn_scoped(scope, move || {
            for mut batch in batches {
                batch.iter_mut().for_each(&mut *visit);
                _ = returner.send(batch);
            }
        })?;
        let mut batch = Vec::new();
        let mut bytes = 0;
        let result = read(&mut |entry: Entry| {
            bytes += entry.weigh();
            batch.push(entry);
            if bytes >= BATCH_BYTES {
                _ = sender.send(mem::take(&mut batch));
                batch = used.try_recv().unwrap_or_default();
                batch.clear();
                bytes = 0;
            }
        });
        _ = sender.send(batch);
        result
    })
}
