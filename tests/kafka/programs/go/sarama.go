package main

import (
	"context"
	"sync/atomic"

	"github.com/IBM/sarama"
)

type saramaClient struct{}

func (saramaClient) config() *sarama.Config {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	if token != "" {
		config.Net.TLS.Enable, config.Net.TLS.Config = true, tlsConfig()
		config.Net.SASL.Enable, config.Net.SASL.User, config.Net.SASL.Password = true, "till", token
	}
	return config
}

func (s saramaClient) produce(codec string) {
	config := s.config()
	check(config.Producer.Compression.UnmarshalText([]byte(codec)))
	producer := must(sarama.NewSyncProducer(servers, config))
	var records []*sarama.ProducerMessage
	eachRecord(codec, func(key, value []byte) {
		record := sarama.ProducerMessage{Topic: "sales", Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value)}
		records = append(records, &record)
	})
	check(producer.SendMessages(records))
	check(producer.Close())
}

// A member prints records until it has counted enough of them. Sarama commits the marked records when the session ends.
type member struct {
	missing atomic.Int64
	stop    context.CancelFunc
}

func (*member) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*member) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (m *member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		show(int(record.Partition), record.Offset, record.Key, record.Value)
		session.MarkMessage(record, "")
		if m.missing.Add(-1) == 0 {
			m.stop()
		}
	}
	return nil
}

func (s saramaClient) consume(count int) {
	group := must(sarama.NewConsumerGroup(servers, "billing", s.config()))
	untilStopped, stop := context.WithCancel(forever)
	handler := &member{stop: stop}
	handler.missing.Store(int64(count))
	check(group.Consume(untilStopped, []string{"sales"}, handler))
	check(group.Close())
}

func (s saramaClient) transact() {
	config := s.config()
	config.Producer.Transaction.ID, config.Producer.Idempotent = "till", true
	config.Producer.RequiredAcks, config.Net.MaxOpenRequests = sarama.WaitForAll, 1
	check(must(sarama.NewSyncProducer(servers, config)).BeginTxn())
}
