//! Relays connections to a source, so that a test can make it unreachable without freeing its port.

use std::net::SocketAddr;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

pub struct Link {
    pub address: SocketAddr,
    is_cut: watch::Sender<bool>,
}

impl Link {
    pub async fn open(source: SocketAddr) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (is_cut, changes) = watch::channel(false);
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(relay(client, source, changes.clone()));
            }
        });
        Self { address, is_cut }
    }

    /// Closes the open connections, and each new one before it gets an answer.
    pub fn cut(&self) {
        self.is_cut.send_replace(true);
    }

    pub fn restore(&self) {
        self.is_cut.send_replace(false);
    }
}

async fn relay(mut client: TcpStream, source: SocketAddr, mut is_cut: watch::Receiver<bool>) {
    let mut source = TcpStream::connect(source).await.unwrap();
    // Nagle's algorithm would add 40 ms to each of hundreds of queries.
    for stream in [&client, &source] {
        stream.set_nodelay(true).unwrap();
    }
    tokio::select! {
        biased;
        _ = is_cut.wait_for(|is_cut| *is_cut) => {}
        _ = copy_bidirectional(&mut client, &mut source) => {}
    }
}
