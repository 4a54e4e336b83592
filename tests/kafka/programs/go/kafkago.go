package main

import (
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/plain"
)

type kafkaGo struct{}

func (kafkaGo) dialer() *kafka.Dialer {
	if token == "" {
		return &kafka.Dialer{}
	}
	return &kafka.Dialer{TLS: tlsConfig(), SASLMechanism: plain.Mechanism{Username: "till", Password: token}}
}

func (k kafkaGo) produce(codec string) {
	dialer := k.dialer()
	writer := kafka.Writer{
		Addr:         kafka.TCP(servers...),
		Transport:    &kafka.Transport{TLS: dialer.TLS, SASL: dialer.SASLMechanism},
		Topic:        "sales",
		Balancer:     &kafka.Hash{},
		RequiredAcks: kafka.RequireAll,
		BatchTimeout: 10 * time.Millisecond,
	}
	check(writer.Compression.UnmarshalText([]byte(codec)))
	var records []kafka.Message
	eachRecord(codec, func(key, value []byte) { records = append(records, kafka.Message{Key: key, Value: value}) })
	check(writer.WriteMessages(forever, records...))
	check(writer.Close())
}

func (k kafkaGo) consume(count int) {
	config := kafka.ReaderConfig{Brokers: servers, Dialer: k.dialer(), GroupID: "billing", Topic: "sales", MaxWait: time.Second}
	reader := kafka.NewReader(config)
	for range count {
		// ReadMessage also commits the record.
		record := must(reader.ReadMessage(forever))
		show(record.Partition, record.Offset, record.Key, record.Value)
	}
	check(reader.Close())
}

func (kafkaGo) transact() { panic("the writer of kafka-go has no transactions") }
